package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.util.List;

/** A change needs the old and the new majority, and a leader that is removed steps down (P 6). */
public final class JointConsensus implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("joint-consensus", "Joint consensus", "P 6", """
                S1, S2 and S3 are the cluster, and S1 leads. S4 should replace S1, the leader itself. Messages from S1
                to S3 and S4 are delayed at first.

                Predict: S1 and S2 are a majority of the old servers. Is that enough to commit the first step? Which
                server leads while S1 no longer counts? And afterwards?
                """, """
                The leader appended C_old,new, which contains both sets of servers, and used it from that moment on,
                because a server always uses the latest configuration in its log, committed or not. S1 and S2 are a
                majority of the old three servers, but could not commit anything, because S2 was the only one of the new
                three that had the entry. When S4 had it as well, both majorities did.

                Then the leader appended C_new, which does not contain S1. S1 replicated the entry, but did not count
                itself. So at no moment could the old and the new servers decide separately, however late each of them
                learned of the change.

                When C_new was committed, S1 was no longer needed. It told the server with the most up-to-date log to
                start an election at once, and stepped down.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.castNew(4);
        stage.beginWithLeader("S1 leads.");
        stage.say("S4 should replace S1.");
        stage.network().hold(1, 3);
        stage.network().hold(1, 4);
        stage.server(1).change(new MembershipChange.Step.Remove(1), new MembershipChange.Step.AddVoter(4, "S4"));
        stage.settle();
        stage.show();
        stage.expect("S1 uses C_old,new", stage.raft(1).configuration().isJoint());
        stage.expect("S2 uses it, too", stage.raft(2).configuration().isJoint());
        stage.expect("S1 and S2 alone cannot commit it", stage.log(1).commitIndex() == 1);

        stage.say("The messages from S1 to S3 and S4 arrive.");
        stage.network().release();
        stage.settle();
        stage.show();
        stage.expect("S1 no longer leads", stage.raft(1).role() == RoleName.FOLLOWER);
        stage.passUntilLeader(2, 3, 4);
        stage.settle();
        stage.show();
        stage.expect(
                "S2, S3 and S4 are the cluster",
                stage.raft(4).configuration().voters().equals(List.of(2L, 3L, 4L)));
    }
}
