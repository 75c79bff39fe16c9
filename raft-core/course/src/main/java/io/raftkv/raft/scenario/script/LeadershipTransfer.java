package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** A leader transfers its leadership: the target catches up, and is told to start an election at once (D 3.10). */
public final class LeadershipTransfer implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("leadership-transfer", "Leadership transfer", "D 3.10", """
                The machine of S1, the leader, must be rebooted. S1 could simply stop, and the others would elect a new
                leader within two seconds. It can also transfer the leadership to S2, which lacks an entry at that
                moment.

                Predict: what must happen before S2 may start an election? Will S3, which hears from S1, vote for it?
                How long is there no leader?
                """, """
                S1 stopped accepting commands so that S2 could catch up, and sent S2 the missing entry. Without it, S2
                could not have won. Then S1 told S2 to start an election at once (TimeoutNow). S2 skipped the pre-vote
                and started term 2.

                S3 had just heard from S1 and would normally have protected it. But the request said that the leader
                itself wanted the election, so S3 voted. The cluster was without a leader for about one round trip
                instead of more than a second.

                The command that arrived in the meantime waited at S1, which forwarded it to the new leader. Its client
                noticed nothing.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads, and x is 1. S2 does not have that entry yet.", () -> {
            stage.network().hold(1, 2);
            stage.write(1, "x=1");
        });
        stage.show();
        stage.say("S1 should transfer its leadership to S2. Meanwhile, a client sets x to 2.");
        Request transfer = stage.server(1).transferTo(2);
        Request write = stage.write(1, "x=2");
        stage.expect(
                "S1 accepts no commands", write.isPending() && stage.raft(1).isHandingOver());

        stage.say("The messages from S1 to S2 arrive.");
        stage.network().release();
        stage.passUntil("S2 starts an election", () -> stage.raft(2).role() == RoleName.CANDIDATE);
        Duration begin = stage.now();
        stage.passUntilLeader(2);
        Duration gap = stage.now().minus(begin);
        stage.expect("S2 leads term 2 less than 5 ms later", gap.toMillis() < 5);

        stage.say("The waiting command is forwarded to the new leader.");
        stage.passUntil("the client has its answer", write::isDone);
        stage.settle();
        stage.show();
        stage.expect("the operator was told that S2 leads", transfer::isDone);
        stage.expect("x is 2", stage.server(1).value("x").equals("2"));
    }
}
