package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** Heartbeats from the leader arrive, but no responses reach it (D 6.2). */
public final class AsymmetricLinkHalfDeafLeader implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("asymmetric-link-half-deaf-leader", "Asymmetric link, half-deaf leader", "D 6.2", """
                Everything that S1, the leader, sends arrives. Everything that the others send to S1 is lost. Real links
                fail like this, for example because of a full queue, a wrong firewall rule or a damaged cable.

                Predict: do the followers notice? Can anything be committed? Which server must end this?
                """, """
                The followers noticed nothing, because heartbeats arrived. They even stored the new entry. But their
                responses were lost, so nothing could be committed, although all servers followed the leader. In the
                paper, this would last for ever.

                Only the leader could notice the problem: no majority had answered for an election timeout. So it
                stepped down and stopped sending heartbeats. Then the followers timed out and elected S2. S2 had the
                entry, and committed it together with the first entry of the new term, although the client of S1 had
                been told that the outcome is unknown.

                S1 still received nothing, and requested pre-votes from time to time. This disturbed no one, because a
                server that hears from a leader does not help to replace it.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");
        stage.say("From now on, S1 receives nothing.");
        stage.network().cut(2, 1);
        stage.network().cut(3, 1);
        Request request = stage.write(1, "x=1");
        stage.show();
        stage.expect(
                "all servers have the entry, and none has committed it",
                stage.log(2).lastIndex() == 2
                        && stage.log(3).lastIndex() == 2
                        && stage.log(1).commitIndex() == 1);

        stage.say("Time passes.");
        stage.passUntil("S1 steps down", () -> stage.raft(1).role() == RoleName.FOLLOWER);
        stage.expect("the client was told that the outcome is unknown", request::isUnknown);
        stage.expect(
                "S2 and S3 still consider S1 the leader",
                stage.raft(2).leader() == 1 && stage.raft(3).leader() == 1);

        stage.offstage("S1 sends no more heartbeats, and the others time out.", () -> stage.awaitLeader(2));
        stage.show();
        stage.expect("x is 1 after all", stage.server(2).value("x").equals("1"));
        stage.offstage("S1 still receives nothing, and requests votes.", () -> stage.pass(Duration.ofSeconds(5)));
        stage.expect("S2 has led all the time", stage.server(2)::isLeader);

        stage.say("S1 receives messages again.");
        stage.network().heal();
        stage.passHeartbeats(3);
        stage.show();
        stage.expect("S1 follows S2", stage.raft(1).leader() == 2);
    }
}
