package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A server that believes it leads may still answer reads with old data (D 6.4). Negative control. */
public final class StaleReadAtADeposedLeader implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("stale-read-at-a-deposed-leader", "Stale read at a deposed leader", "D 6.4", """
                S1 leads, and x is 1. S1 is suspended and its clock stops. The others elect S2, where a client sets x to
                2 and gets an answer. Then S1 resumes, and before it receives any message, a client reads x at S1.

                Predict: S1 believes that it leads, and a leader has all committed entries. What does the client read if
                S1 simply looks into its state machine? What if S1 asks the others first?
                """, """
                S1 answered 1, after the client of S2 had been told that x is 2. The read was stale, so the service was
                not linearizable. S1 had every reason to believe that it led. It was a leader, but of an earlier term,
                and could not know that.

                So a leader must check its leadership before it answers. With ReadIndex, it asks a majority to confirm
                its leadership after the read has arrived, which takes one round of heartbeats. The first response
                informed S1 of term 2. S1 refused the read, which had had no effect, and then forwarded it to the new
                leader.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads, and x is 1.", () -> stage.write(1, "x=1"));
        stage.say("S1 is suspended.");
        stage.server(1).suspend();
        stage.offstage("S2 is elected, and a client of S2 sets x to 2.", () -> {
            stage.awaitLeader(2);
            Request write = stage.write(2, "x=2");
            stage.expect("the client of S2 knows that x is 2", write::isDone);
        });
        stage.show();

        stage.say("S1 resumes, and its client reads x in the simplest way, directly from the state machine.");
        stage.server(1).goOn();
        stage.expect("S1 believes that it leads", stage.server(1)::isLeader);
        String naive = stage.server(1).readHere("x");
        stage.expect("the read is stale", naive.equals("1"));

        stage.say("Now the correct way: S1 asks whether it still leads.");
        Request read = stage.server(1).read("x");
        stage.passUntil("the client has its answer", read::isDone);
        stage.show();
        stage.expect("S1 knows that it does not lead", !stage.server(1).isLeader());
        stage.expect("x is 2", read.told().equals("x=2"));
    }
}
