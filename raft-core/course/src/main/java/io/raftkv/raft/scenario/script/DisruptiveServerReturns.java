package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/**
 * A server that was disconnected returns. With pre-vote nothing happens; without it, the leader must step down (D 9.6).
 */
public final class DisruptiveServerReturns implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("disruptive-server-returns", "Disruptive server returns", "D 9.6", """
                S3 is disconnected for ten seconds. It receives no heartbeats, so its election timeout elapses again and
                again. Then it is connected again.

                Predict: in which term is S3 after ten seconds? Is S1, which has worked all the time, still the leader
                after S3 has returned? What if S3 had started an election each time, as in the paper's Figure 2?
                """, """
                Before it starts a term, a server asks whether it would be elected (pre-vote). While disconnected, S3
                got no answer and stayed in term 1, however often it asked. When it was connected again, the first
                heartbeat made it a follower.

                In the second run, S3 followed Figure 2 and raised its term with each attempt, up to 12. When it was
                connected again, it had to refuse the heartbeats of term 1. The first refusal forced the leader to step
                down although it had worked correctly, because the higher term wins. That rule is right, because
                otherwise S3 could never rejoin. But it causes an election, during which the cluster does not answer.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.say("The first run: servers ask before they start an election.");
        stage.beginWithLeader("S1 leads.");
        stage.say("S3 is disconnected.");
        stage.network().isolate(3L);
        stage.pass(Stage.ELECTION_TIMEOUT.multipliedBy(2));
        stage.offstage("This continues.", () -> stage.pass(Duration.ofSeconds(8)));
        stage.show();
        stage.expect("S3 is still in term 1", stage.raft(3).currentTerm() == 1);
        stage.say("S3 is connected again.");
        stage.network().heal();
        stage.pass(Stage.ELECTION_TIMEOUT);
        stage.expect("S1 leads term 1 all the time", stage.server(1).leads(1));

        Stage other = stage.another();
        other.beginWithLeader("The second run: S1 leads again.");
        other.say("""
                S3 is disconnected, and starts elections without asking first. The servers here cannot do that, so the script writes the resulting term 12 to the disk of S3.
                """);
        other.server(3).crash();
        other.server(3).haveTerm(12);
        other.pass(Duration.ofSeconds(8));
        other.say("S3 is connected again.");
        other.server(3).start();
        other.passUntil("S1 has learned of term 12", () -> other.raft(1).currentTerm() == 12);
        other.settle();
        other.expect(
                "no server leads",
                !other.server(1).isLeader() && !other.server(2).isLeader());
        other.offstage("A new leader must be elected.", () -> other.awaitLeader(1));
        other.show();
        other.expect("it is term 13", other.server(1).leads(13));
    }
}
