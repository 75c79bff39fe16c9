package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/**
 * A snapshot contains the configuration as of its last entry, not the latest one (known bug
 * uncommitted-config-in-snapshot).
 */
public final class UncommittedConfigInSnapshot implements Scenario {

    private static final Configuration ALL_THREE = Configuration.of(1L, 2L, 3L);

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-uncommitted-config-in-snapshot",
                "Known bug: an uncommitted configuration in a snapshot",
                "P 7",
                """
                S1 leads. S3 was disconnected and needs a snapshot. While S1 cannot reach S2, it is asked to remove S3.
                The new configuration is in its log and in use, but not committed. Then S3 is connected again and
                receives the snapshot, and S1 crashes.

                Predict: which configuration was in the snapshot?
                """,
                """
                There (canonical/raft 250, PikiwiDB's raft 385): the snapshot contained the configuration that was in
                use when it was taken, or the last one that had been written, which may be older than the snapshot. The
                receiver used a configuration that was never committed. No truncation could remove it, because it did
                not come from an entry in the log.

                Why: there is more than one "current" configuration. A server uses the latest one in its log. A snapshot
                replaces the entries up to an index, and needs the configuration as of that index.

                Here: the configuration for a snapshot is looked up by index, and a snapshot contains only committed
                entries. S3 is correctly one of three voters, so S2 could be elected. The guards are Log#snapshotAt and
                Configurations#asOf.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.castWithShortLogs(3);
        Server s1 = stage.server(1);
        Server s3 = stage.server(3);
        stage.beginWithLeader(
                "S1 leads. S3 is disconnected while the log grows and its first entries are discarded.", () -> {
                    stage.network().isolate(3L);
                    stage.countTo(9, 1);
                });
        stage.say("S1 can no longer reach S2, and is asked to remove S3.");
        stage.network().isolate(2L);
        s1.change(new Step.Remove(3));
        stage.expect(
                "S1 uses the joint configuration", s1.raft().configuration().isJoint());

        stage.say("S3 is connected again. S1 sends a snapshot, and crashes.");
        stage.network().heal();
        stage.network().isolate(2L);
        stage.passUntil("S3 has the snapshot", () -> s3.raft().log().firstIndex() > 2);
        s1.crash();
        stage.show();
        stage.expectEqual(
                "the configuration in the snapshot",
                ALL_THREE,
                s3.raft().log().snapshot().configuration());
        stage.expectEqual("the configuration of S3", ALL_THREE, s3.raft().configuration());

        stage.say("S2 and S3 are a majority of three.");
        stage.network().heal();
        stage.awaitLeader(2);
        s1.start();
        stage.passHeartbeats(3);
        stage.show();
        stage.expectEqual("the configuration of S1", ALL_THREE, s1.raft().configuration());
    }
}
