package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** A new server gets the log before it gets a vote, so adding it does not reduce availability (D 4.2.1). */
public final class LearnerCatchesUpIsPromoted implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("learner-catches-up-is-promoted", "Learner catches up, is promoted", "D 4.2.1", """
                S4 joins S1, S2 and S3. Its log is empty, and messages from S1 to S4 are delayed. Before S4 has caught
                up, S3 crashes.

                Predict: with S4, there are four servers. Are S1 and S2 still enough to commit anything? When does S4
                get its vote?
                """, """
                If S4 had been given its vote at once, a majority would have been three of four. With S3 down and S4
                empty, nothing could have been committed until S4 had received the whole log. Adding a server for more
                safety would have stopped the cluster.

                So S4 joined as a learner, which receives the log but does not count towards majorities. S1 and S2 could
                continue. When S4 had all entries, and its last round of replication had taken less than an election
                timeout, the leader promoted it, through joint consensus as always. From then on, S1, S2 and S4 are
                three of four. When S3 is back, S2 may fail, too.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.castNew(4);
        stage.beginWithLeader("S1 leads, and x was set to 1, 2 and 3.", () -> {
            for (int i = 1; i <= 3; i++) {
                stage.write(1, "x=" + i);
            }
        });
        stage.say("S4 joins. Messages from S1 to S4 are held for now.");
        stage.network().hold(1, 4);
        Request join = stage.server(1).change(new MembershipChange.Step.Join(4, "S4"));
        stage.settle();
        stage.expect(
                "S4 is a member without a vote",
                stage.raft(1).configuration().joining().contains(4L) && join.isDone());

        stage.say("S3 crashes.");
        stage.server(3).crash();
        Request write = stage.write(1, "x=4");
        stage.show();
        stage.expect("S1 and S2 are enough", write::isDone);

        stage.say("The messages from S1 to S4 arrive.");
        stage.network().release();
        stage.passUntil("S4 has a vote", () -> stage.raft(4).configuration().isVoter(4));
        stage.pass(Duration.ofMillis(50));
        stage.show();
        stage.expect("S4 has x=4", stage.server(4).value("x").equals("4"));
        stage.expect("the change is complete", !stage.raft(1).configuration().isJoint());
    }
}
