package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A server that returns with a higher term is not excluded for ever (known bug check-quorum-higher-term). */
public final class CheckQuorumHigherTerm implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-check-quorum-higher-term",
                "Known bug: a server of a higher term is left out",
                "D 6.2, 4.2.3",
                """
                S1 leads term 1, and S2 follows. S3 returns from an election that it lost because its links failed, and
                is in term 7. For S3, messages from S1 are outdated. For S1 and S2, S3 wants to replace a working
                leader.

                Predict: S3 refuses S1's entries, and S2 refuses to vote for S3. How can S3 rejoin?
                """,
                """
                There (etcd 5451 and 5468): with check-quorum, etcd's servers ignored requests for votes while they
                heard from a leader, and also ignored messages of lower terms. So S3 ignored all messages, and all its
                messages were ignored. It could not rejoin, and if one more server failed, the cluster was down.

                Why: two rules, each correct by itself, blocked both directions. At least one side must learn the higher
                term.

                Here: a request of a lower term is never ignored, but answered with the higher term. S1 learned the term
                from this answer and stepped down, and a new term began that includes all three servers. This is a short
                interruption that happens only once. The guard is Raft#answerWithCurrentTerm.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.server(1).start();
        stage.server(2).start();
        stage.offstage("S1 leads term 1.", () -> stage.awaitLeader(1));

        stage.say("S3 returns, in term 7.");
        stage.server(3).haveLog(7);
        stage.server(3).start();
        stage.show();
        stage.passUntil("S1 is a follower", () -> stage.raft(1).role() == RoleName.FOLLOWER);
        stage.expect("S1 has learned the term of S3", stage.raft(1).currentTerm() >= 7);

        stage.say("The servers with the longer logs elect a leader for all three.");
        stage.passUntilLeader(1, 2);
        stage.passHeartbeats(1);
        stage.show();
        stage.expectLog(3, stage.server(1).view().cells());
        stage.expect(
                "S3 follows the same leader as the others",
                stage.raft(3).leader() != 0
                        && stage.raft(3).leader() == stage.raft(2).leader());
    }
}
