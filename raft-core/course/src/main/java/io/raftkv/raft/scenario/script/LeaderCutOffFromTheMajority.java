package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A leader that receives no responses from a majority steps down (D 6.2). */
public final class LeaderCutOffFromTheMajority implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("leader-cut-off-from-the-majority", "Leader cut off from the majority", "D 6.2", """
                S1 leads, and is then disconnected from the others together with a client that sets x to 1. S1 is not
                told that anything is wrong.

                Predict: how long does the client wait? Does S1 lead for ever? What happens to x=1?
                """, """
                S1 kept sending heartbeats, but got no responses. In the paper, it would lead for ever, because no
                higher term reaches it. It could do no harm, because it could not commit anything. But its clients would
                wait in vain while the others had a leader that could have answered them.

                So a leader keeps track of the responses (check-quorum). If it has not heard from a majority for an
                election timeout, it steps down. Its client was told that the outcome is unknown, and could try another
                server. The entry with x=1 stayed in the log of S1 until the new leader replaced it. It was never
                committed.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");
        stage.say("S1 is disconnected.");
        stage.network().isolate(1L);
        Request lost = stage.server(1).propose("x=1");
        stage.say("S1 waits for responses.");
        stage.passUntil("S1 steps down", () -> stage.raft(1).role() == RoleName.FOLLOWER);
        stage.settle();
        stage.show();
        stage.expect("the client was told that the outcome is unknown", lost::isUnknown);

        stage.offstage("The others elect S2.", () -> stage.awaitLeader(2));
        Request done = stage.write(2, "x=2");
        stage.expect("x is 2", done::isDone);

        stage.say("S1 is connected again.");
        stage.network().heal();
        stage.passHeartbeats(3);
        stage.show();
        stage.expectLog(1, stage.server(2).view().cells());
        stage.expect("S1 has x=2", stage.server(1).value("x").equals("2"));
    }
}
