package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** A candidate whose log is behind cannot win, even if it is the first to ask (P 5.4.1). */
public final class TheLogRestrictsVotes implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("the-log-restricts-votes", "The log restricts votes", "P 5.4.1", """
                S3 is disconnected while x=1 is committed on S1 and S2. Then S1 crashes and S3 is connected again. Its
                election timeout is the first to elapse.

                Predict: S2 and S3 are two of three, and S3 asks first. Will it lead? What would be lost if it did?
                """, """
                As a leader, S3 would not have had x=1, which was committed and acknowledged to a client. It would have
                made its followers delete the entry. So a server votes only for a candidate whose log is at least as
                up-to-date as its own: the log with the later last term is more up-to-date, and with equal terms the
                longer one. S2 refused.

                This rule is sufficient. A committed entry is on a majority, a candidate needs a majority, and any two
                majorities share a server. That server has the entry and refuses any candidate without it. So a new
                leader has all committed entries from the start, and entries flow in only one direction, from leaders to
                followers.

                The refusal came before any term was raised, in the pre-vote, which compares the logs in the same way as
                the vote itself.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads. S3 is disconnected, and a client of S1 sets x to 1.", () -> {
            stage.patience(3, 2, 1);
            stage.pass(Duration.ofMillis(150));
            stage.network().isolate(3L);
        });
        Request request = stage.write(1, "x=1");
        stage.show();
        stage.expect("the client knows that x is 1", request::isDone);

        stage.say("S1 crashes, and S3 is connected again.");
        stage.server(1).crash();
        stage.network().heal();
        stage.passUntil("S3 times out", () -> stage.raft(3).role() == RoleName.PRE_CANDIDATE);
        stage.settle();
        stage.expect("S3 cannot win", stage.raft(3).role() == RoleName.PRE_CANDIDATE);
        stage.expect("it has not even raised its term", stage.raft(3).currentTerm() == 1);

        stage.say("S2 times out later, but its log is longer.");
        stage.awaitLeader(2);
        stage.show();
        stage.expectLog(3, stage.server(2).view().cells());
        stage.expect("S3 has x=1, too", stage.server(3).value("x").equals("1"));
    }
}
