package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** A removed server that does not know of its removal requests votes without disturbing the others (P 6, D 4.2.3). */
public final class RemovedServerKeepsCampaigning implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "removed-server-keeps-campaigning", "Removed server keeps campaigning", "P 6, D 4.2.3", """
                S3 is disconnected when it is removed from the cluster, so it does not learn of its removal. When it is
                connected again, it receives no heartbeats, and its election timeout elapses. According to its own log,
                it is still a member.

                Predict: will S1 and S2 answer it? What if its term is higher than theirs? Does the leader survive?
                """, """
                S3 asked whether it would be elected. S1 and S2 refused without considering its term, because a server
                that has heard from a leader within an election timeout does not help to replace it. Without that rule,
                the term of S3 would have forced S1 to step down. After the next election, S3 would have done it again,
                because no leader would ever have sent it a heartbeat.

                In the second part, S3 was already in term 9. Its higher term could not affect the others, because a
                request to replace a working leader is refused before the rule "a higher term: adopt it" applies.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");
        stage.say("S3 is disconnected, and is removed.");
        stage.network().isolate(3L);
        Request change = stage.server(1).change(new MembershipChange.Step.Remove(3));
        stage.settle();
        stage.expect("S1 and S2 are the cluster", change::isDone);
        stage.expect(
                "S3 considers itself a member", stage.raft(3).configuration().isVoter(3));

        stage.say("S3 is connected again.");
        stage.network().heal();
        stage.passUntil("S3 times out", () -> stage.raft(3).role() == RoleName.PRE_CANDIDATE);
        stage.settle();
        stage.offstage("This continues.", () -> stage.pass(Duration.ofSeconds(8)));
        stage.expect("S1 has led term 1 all the time", stage.server(1).leads(1));

        stage.say("S3 crashes and restarts in term 9, like a server that starts elections without asking first.");
        stage.server(3).crash();
        stage.server(3).haveTerm(9);
        stage.server(3).start();
        stage.passUntil("S3 times out", () -> stage.raft(3).role() == RoleName.PRE_CANDIDATE);
        stage.settle();
        stage.offstage("This continues.", () -> stage.pass(Duration.ofSeconds(8)));
        stage.show();
        stage.expect("S1 has led term 1 all the time", stage.server(1).leads(1));
    }
}
