package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A new leader serves no reads before it knows which entries are committed (known bug readindex-before-own-commit). */
public final class ReadIndexBeforeOwnCommit implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-readindex-before-own-commit",
                "Known bug: a new leader reads from its own commit index",
                "D 6.4",
                """
                S1 commits x=1 with the help of S2 and answers its client. Before S2 learns that the entry is committed,
                S1 crashes, and S2 is elected. A client reads x at S2.

                Predict: S2 has the entry. What does it answer, and when?
                """,
                """
                There (etcd 7331, TiKV 9208): a new leader in etcd noted its commit index, had its leadership confirmed
                by a majority, and served the read. But its commit index was lower than that of the old leader. So the
                client did not see a write that had been acknowledged to another client.

                Why: a new leader has all committed entries, but does not know which entries are committed until it has
                committed one of its own term (P 8). Being the leader is not enough.

                Here: reads wait until then, even under a lease. The guard is Leader#hasCommittedInItsTerm.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");
        stage.say("S2 receives the entry x=1, but does not learn that it is committed.");
        stage.network().hold(1, 2);
        stage.network().cut(1, 3);
        Request write = stage.server(1).propose("x=1");
        stage.deliver(1, 2);
        stage.expect("the client of S1 has its answer", write::isDone);
        stage.server(1).crash();
        stage.network().dropAllAndRelease();

        stage.say("S2 is elected. Its first entry is delayed.");
        stage.network().hold(AppendEntries.class);
        stage.passUntilLeader(2);
        Request read = stage.server(2).read("x");
        stage.passHeartbeats(1);
        stage.show();
        stage.expectEqual(
                "x on S2, which does not know that the entry is committed",
                "",
                stage.server(2).value("x"));
        stage.expect("the read waits", read::isPending);

        stage.say("The entry and its acknowledgement arrive.");
        stage.network().release();
        stage.passUntil("the read is answered", read::isDone);
        stage.expectEqual("the answer", "x=1", read.told());
    }
}
