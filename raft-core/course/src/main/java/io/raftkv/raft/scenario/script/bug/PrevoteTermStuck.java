package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/**
 * A server with a higher term and one with a longer log do not refuse each other for ever (known bug
 * prevote-term-stuck).
 */
public final class PrevoteTermStuck implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-prevote-term-stuck",
                "Known bug: pre-vote never carries the higher term across",
                "D 9.6",
                """
                Only two servers of three are running. S1 has the longer log. S2 has seen a higher term, in an election
                that no server won. Each needs the other's vote.

                Predict: S1 requests a pre-vote in term 2, and S2 in term 5. Which server agrees?
                """,
                """
                There (etcd 8243 and 8501, openraft 1796, canonical/raft 279): with pre-vote, etcd and others refused S1
                because of its low term, and S2 because of its short log. Both asked again for ever, and the cluster had
                no leader although a majority was running.

                Why: without pre-vote, S1 would have learned the higher term from the first refusal of a real vote. A
                pre-vote starts no term, so implementations had made it leave terms alone completely. Either the refusal
                did not contain the term, or the receiver ignored it.

                Here: a request of an earlier term is answered with the current one, even for a pre-vote, and a server
                adopts a higher term from any message. S1 tried again in term 5, and won. The guard is
                Raft#answerWithCurrentTerm.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.server(1).haveLog(2, 1, 2, 2);
        stage.server(2).haveLog(5, 1, 2);
        stage.server(1).start();
        stage.server(2).start();
        stage.show();

        stage.say("S1 asks first, in an old term.");
        stage.passUntil("S1 has learned the term", () -> stage.raft(1).currentTerm() == 5);
        stage.expect("S2 has not asked yet", stage.raft(2).role() == RoleName.FOLLOWER);
        stage.expect(
                "there is no leader yet",
                !stage.server(1).isLeader() && !stage.server(2).isLeader());

        stage.say("Now both are in term 5, and only the logs matter.");
        stage.awaitLeader(1);
        stage.show();
        stage.expectEqual("the term of S1", 6L, stage.raft(1).currentTerm());
        stage.expectLog(2, "1/t1 2/t2 3/t2 4/t6");
    }
}
