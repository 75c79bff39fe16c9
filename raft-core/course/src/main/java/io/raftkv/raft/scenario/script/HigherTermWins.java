package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** A leader that was suspended learns from the first response that it has been replaced (P 5.1). */
public final class HigherTermWins implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("higher-term-wins", "Higher term wins", "P 5.1", """
                S1 leads, and then its virtual machine is suspended, which also stops its clock. The others elect S2.
                When S1 resumes, it still believes that it leads, and a client sends it a command.

                Predict: can S1 commit the command? How does it learn that it no longer leads?
                """, """
                S1 had not noticed that time had passed. It accepted the command and sent it to the others in term 1,
                but they were already in term 2. They refused the request because of its earlier term, and their
                response contained the current term. The first response turned S1 into a follower of term 2.

                Terms are Raft's clock. To know which of two leaders is the old one, no server needs to know the time.
                The old leader can do no harm meanwhile: its entries cannot reach a majority, because a majority has
                already moved to a new term. When S1 heard from the new leader, its entry was replaced by the new
                leader's, which was committed. So the old entry could never be committed, and S1 could safely forward the
                command to S2, which committed it in term 2.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 becomes the leader, as in first-election.");

        stage.say("S1 is suspended. The others wait for its heartbeats in vain.");
        stage.server(1).suspend();
        stage.awaitLeader(2);
        stage.show();
        stage.expect(
                "both S1 and S2 believe that they lead",
                stage.server(1).isLeader() && stage.server(2).isLeader());

        stage.say("S1 resumes and receives a client's command. Messages from S2 to S1 are delayed.");
        stage.network().hold(2, 1);
        Request request = stage.server(1).propose("x=1");
        stage.server(1).goOn();
        stage.settle();
        stage.expect(
                "S1 is a follower of term 2",
                stage.raft(1).role() == RoleName.FOLLOWER && stage.raft(1).currentTerm() == 2);
        stage.network().release();
        stage.passHeartbeats(3);
        stage.show();
        stage.expect("the client of S1 has its answer", request::isDone);
        stage.expectLog(1, stage.server(2).view().cells());
    }
}
