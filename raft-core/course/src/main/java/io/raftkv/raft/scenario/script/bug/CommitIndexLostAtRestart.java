package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** After a restart, a server never returns older data than before (known bug commit-index-lost-at-restart). */
public final class CommitIndexLostAtRestart implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-commit-index-lost-at-restart",
                "Known bug: a single server forgets what it had committed",
                "D 6.4",
                """
                A cluster has one server. A client sets x to 2 and gets its answer, and then the server loses power. The
                log has the entry, but the commit index is not on the disk, because Raft does not need it there.

                Predict: how can the server learn how far the log is committed? What does a client read that asks at
                once?
                """,
                """
                There (etcd-io/raft 105): a cluster of one server answered clients as soon as it had written an entry,
                but before it had written the new commit index. After a restart, it treated its older commit index as
                the latest one, and clients read older data than before.

                Why: a leader without followers seems to need no confirmation. But after a restart it does not know its
                commit index, like any new leader.

                Here: a single server follows the same rules. It becomes a candidate, then a leader, and serves reads
                only when an entry of the new term is committed, which also commits all earlier entries. Its disk was
                busy, so that took a while. The guard is Leader#hasCommittedInItsTerm.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(1);
        stage.beginWithLeader("S1 leads, and x is 1.", () -> stage.server(1).propose("x=1"));
        Request write = stage.server(1).propose("x=2");
        stage.expect("the client was told that x is 2", write::isDone);

        stage.say("The power fails and returns. The disk is busy.");
        stage.server(1).restart();
        stage.server(1).holdDisk();
        Request read = stage.server(1).read("x");
        stage.pass(Duration.ofSeconds(2));
        stage.show();
        stage.expectEqual("x on S1", "", stage.server(1).value("x"));
        stage.expect("the read waits", read::isPending);

        stage.server(1).goOn();
        stage.passUntil("the read is answered", read::isDone);
        stage.expectEqual("the answer", "x=2", read.told());
    }
}
