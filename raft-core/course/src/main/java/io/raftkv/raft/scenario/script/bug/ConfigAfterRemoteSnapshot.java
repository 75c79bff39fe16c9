package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** Nothing in the old log outlives the snapshot that replaces it (known bug config-after-remote-snapshot). */
public final class ConfigAfterRemoteSnapshot implements Scenario {

    private static final Configuration ALL_THREE = Configuration.of(1L, 2L, 3L);

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-config-after-remote-snapshot",
                "Known bug: a stale configuration after a snapshot",
                "P 7 and Figure 13",
                """
                S3 led term 1. While disconnected, it filled its log with entries that no other server has. The last
                one, at index 10, is a configuration without S1. The others continued in term 2 up to entry 8, and have
                discarded the log before it. So S3 receives a snapshot up to entry 8.

                Predict: index 10 is after index 8. Does that entry stay?
                """,
                """
                There (ScyllaDB 9551, openraft 1808): the receiver of a snapshot compared only indexes. So entries after
                the snapshot stayed in the log, or the configuration with the highest index stayed valid, although both
                had an earlier term and had never been committed. This allowed disjoint majorities, and committed
                entries could be lost.

                Why: an index alone says nothing about another server's log. Entries after a snapshot may stay only if
                the log contains the snapshot's last entry, with the same index and term (P Figure 13, 6.). Otherwise
                the whole log must be discarded.

                Here: the two cases are distinguished by index and term. In the second one, the terms, the
                configurations and the entries are reset together. The guards are Follower#onInstallSnapshot and
                Log#reset.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.castWithShortLogs(3);
        stage.patience(3, 1, 2);
        stage.start();
        Server s3 = stage.server(3);
        stage.offstage("S3 leads term 1.", () -> {
            stage.awaitLeader(3);
            stage.passHeartbeats(1);
        });
        stage.say(
                "S3 is disconnected. It appends entries that no other server receives. The last one is a configuration without S1.");
        stage.network().isolate(3L);
        for (int i = 1; i <= 8; i++) {
            s3.propose("x=0");
        }
        s3.change(new Step.Remove(1));
        stage.expectEqual(
                "the index of S3's configuration",
                10L,
                s3.raft().log().configuration().index());

        stage.offstage("S1 leads term 2. The log grows, and its first entries are discarded.", () -> {
            stage.awaitLeader(1);
            stage.countTo(6, 1);
        });
        stage.show();
        stage.say("S3 is connected again, and needs a snapshot.");
        stage.network().heal();
        stage.passUntil("S3 has the latest x", () -> s3.value("x").equals("6"));
        stage.passHeartbeats(1);
        stage.show();
        stage.expectEqual("the configuration of S3", ALL_THREE, s3.raft().configuration());
        stage.expectEqual("the end of S3's log", 8L, s3.raft().log().lastIndex());

        stage.say("Its disk has the same data.");
        s3.restart();
        stage.expectEqual("the configuration of S3", ALL_THREE, s3.raft().configuration());
        stage.expectEqual("the end of S3's log", 8L, s3.raft().log().lastIndex());
    }
}
