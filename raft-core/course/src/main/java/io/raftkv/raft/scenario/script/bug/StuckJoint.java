package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** The next leader completes a joint change (known bug stuck-joint). */
public final class StuckJoint implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("bug-stuck-joint", "Known bug: joint for ever", "P 6", """
                S4 should replace S3. S1, the leader, has sent C_old,new to all servers, and crashes before it can
                append C_new.

                Predict: the operator's request is lost with S1. Which server ends the joint configuration?
                """, """
                There (Camunda 57386): only the leader that had started the change knew that it had to be completed. Its
                successor found the joint configuration in its log and correctly used it, but for ever. No further
                change was possible, and two majorities were needed instead of one.

                Why: the second half of the change was a plan in the memory of one server.

                Here: the entry itself is the plan. Any leader whose latest configuration is joint appends C_new as soon
                as that configuration is committed, no matter which leader appended it. The guard is
                MembershipChanges#advance.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.start();
        stage.castNew(4).start();
        stage.offstage("S1 leads.", () -> {
            stage.awaitLeader(1);
            stage.passHeartbeats(1);
        });
        stage.say("S1 sends the joint configuration to all servers. The responses are delayed, and S1 crashes.");
        stage.network().hold(AppendEntriesResponse.class);
        stage.server(1).change(new Step.AddVoter(4, "s4"), new Step.Remove(3));
        stage.settle();
        stage.server(1).crash();
        stage.network().dropAllAndRelease();
        stage.expect(
                "S2 has the joint configuration", stage.raft(2).configuration().isJoint());
        stage.expect("S3 has it, too", stage.raft(3).configuration().isJoint());
        stage.show();

        stage.say("S2 is elected.");
        stage.awaitLeader(2);
        stage.passHeartbeats(2);
        stage.show();
        Configuration configuration = stage.raft(2).configuration();
        stage.expectEqual("the set of voters", Configuration.of(1L, 2L, 4L).voters(), configuration.voters());
        stage.expect("the configuration is no longer joint", !configuration.isJoint());
        stage.expect(
                "its entry is committed",
                stage.log(2).configuration().index() <= stage.log(2).commitIndex());
    }
}
