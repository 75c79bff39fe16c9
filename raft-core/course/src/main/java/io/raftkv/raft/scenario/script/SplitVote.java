package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;
import java.util.List;

/** Two candidates get half of the votes each (P 5.2). */
public final class SplitVote implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("split-vote", "Split vote", "P 5.2", """
                Four servers have no leader, and the election timeouts of S1 and S4 elapse at nearly the same time. Each
                requests votes before it receives the other's request.

                Predict: three votes of four are a majority. How many does each get? How does it end?
                """, """
                A server gives one vote per term, to the first candidate that asks (P Figure 2, RequestVote 2.). S1 and
                S4 had voted for themselves, and each got one of the other two votes, so neither had three. Raft does
                nothing about that; the term ends without a leader.

                Each candidate drew a new random election timeout. S4's was longer, so S4 was still waiting when S1
                requested votes in the next term. In a new term, all servers can vote again. A split vote can repeat
                itself, but this becomes less likely with each round. That is why new timeouts are random each time.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(4);
        stage.patience(1, 4, 2, 3);
        stage.start();
        stage.say("All messages are held until the script delivers them.");
        Network network = stage.network();
        network.holdAll();
        stage.passUntil("S1 times out", () -> stage.raft(1).role() == RoleName.PRE_CANDIDATE);
        stage.passUntil("S4 times out", () -> stage.raft(4).role() == RoleName.PRE_CANDIDATE);
        stage.say("Would S2 and S3 vote for S1? For S4? They answer yes to both, because a pre-vote is not binding.");
        for (long asked : List.of(2L, 3L)) {
            network.deliver(1, asked);
            network.deliver(4, asked);
            network.deliver(asked, 1);
            network.deliver(asked, 4);
        }
        network.drop(1, 4);
        network.drop(4, 1);
        stage.expect(
                "S1 and S4 are candidates in term 1", isCandidate(stage.server(1)) && isCandidate(stage.server(4)));

        stage.say("Now the real votes. S1's request is the first to reach S2, and S4's is the first to reach S3.");
        network.deliver(1, 2);
        network.deliver(4, 3);
        stage.say("All other requests arrive too late, because these servers have already voted in this term.");
        network.release();
        stage.settle();
        stage.show();
        stage.expect("S2 has voted for S1", stage.raft(2).votedFor() == 1);
        stage.expect("S3 has voted for S4", stage.raft(3).votedFor() == 4);
        stage.expect(
                "no server leads term 1",
                !stage.server(1).isLeader() && !stage.server(4).isLeader());

        stage.say("Two votes each, and only chance can break the tie. Which new election timeout elapses first?");
        stage.awaitLeader(1);
        stage.show();
        stage.expect("S1 leads term 2", stage.raft(1).currentTerm() == 2);
        stage.expect("S4 follows it", stage.raft(4).leader() == 1);
    }

    private static boolean isCandidate(Server server) {
        return server.raft().role() == RoleName.CANDIDATE && server.raft().currentTerm() == 1;
    }
}
