package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** Three servers elect their first leader (P 5.2). */
public final class FirstElection implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("first-election", "First election", "P 5.2", """
                Three servers start with empty logs. All of them are followers in term 0, and none of them knows a
                leader.

                Watch which server acts first, in which term the leader leads, and what it writes into its log before
                any client has sent a request. Predict: how many votes does it need? When do the others learn who leads?
                """, """
                Every follower waits for a leader, for a random time between one and two election timeouts. S1 drew the
                shortest time, so it was the only candidate. That is the purpose of the random times.

                Before S1 started a term, it asked whether it would be elected (pre-vote, D 9.6), so a server that
                cannot win does not disturb the others. Then it raised its term to 1, voted for itself, and requested
                votes when its term and vote were on its disk, because a server that forgets its vote could vote twice.
                Two votes of three are a majority, and its own vote counts. So one answer was enough, and the second one
                changed nothing.

                The leader started its term with an entry of its own and sent it at once. The first such entry of a
                cluster holds the configuration; later ones are empty. The entry tells the others who leads. When it is
                committed, the leader knows that all earlier entries are committed, too. From then on, heartbeats
                prevent further elections.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        stage.start();
        stage.show();

        stage.say(
                "There are no heartbeats, because there is no leader. S1 is the first whose election timeout elapses.");
        stage.passUntilLeader(1);
        stage.expect("S1 leads term 1", stage.raft(1).currentTerm() == 1);

        stage.say("S1 leads, but the others do not know that yet. Its first entry will tell them.");
        stage.expect("S2 knows no leader", stage.raft(2).leader() == 0);
        stage.settle();
        stage.show();
        for (long id = 1; id <= 3; id++) {
            stage.expectLog(id, "1/t1");
        }

        stage.say("As long as heartbeats arrive, there are no further elections.");
        stage.pass(Duration.ofSeconds(3));
        stage.expect("S1 still leads term 1", stage.server(1).leads(1));
        stage.expect("S3 is a follower", stage.raft(3).role() == RoleName.FOLLOWER);
    }
}
