package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A follower needs entries that were discarded, so it receives a snapshot (P 7). */
public final class SnapshotForASlowFollower implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("snapshot-for-a-slow-follower", "Snapshot for a slow follower", "P 7", """
                These servers make their state durable every three entries, and then discard these entries from their
                logs. S3 is disconnected while x, y and z are set.

                Predict: what does the leader's log look like when S3 is connected again? What can the leader send? What
                will the log of S3 be?
                """, """
                The log of S1 no longer began with entry 1. The earlier entries were contained in its durable state, and
                a log that is never compacted would grow for ever. So S1 could not send the entries that S3 lacked. It
                took a snapshot of its state and sent it in chunks. Chunks are separate from other messages, so
                heartbeats continue during a transfer that takes longer than this one.

                S3 stored the chunks separately until all of them had arrived and were fsynced. Then it replaced
                its log by an empty one that begins after the snapshot, and its state by the snapshot. A snapshot
                contains the index and term of its last entry, so the next AppendEntries can refer to it as
                prevLogIndex. It also contains the configuration, which was in the log. From then on, replication
                continued as usual.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.castWithShortLogs(3);
        stage.beginWithLeader("S1 leads. S3 is disconnected. x, y and z are set several times.", () -> {
            stage.network().isolate(3L);
            for (int i = 1; i <= 3; i++) {
                for (String key : new String[] {"x", "y", "z"}) {
                    stage.write(1, key + "=" + i);
                }
            }
        });
        stage.show();
        stage.expect(
                "the log of S1 no longer has the entries that S3 lacks",
                stage.log(1).firstIndex() > stage.log(3).lastIndex() + 1);

        stage.say("S3 is connected again.");
        stage.network().heal();
        stage.passUntil("S3 has everything", () -> stage.server(3).value("z").equals("3"));
        stage.passHeartbeats(2);
        stage.show();
        stage.expect(
                "the log of S3 is empty, and begins after entry 10",
                stage.log(3).firstIndex() == 11);

        stage.say("The next entry is replicated as usual.");
        stage.write(1, "x=4");
        stage.show();
        stage.expect("S3 has x=4", stage.server(3).value("x").equals("4"));
    }
}
