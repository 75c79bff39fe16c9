package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** Without a majority nothing is committed. What an operator can do, and the risk. */
public final class TwoOfThreeLostQuorumGone implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("two-of-three-lost-quorum-gone", "Two of three lost, quorum gone", "-", """
                S3 is disconnected for a moment while x=2 is committed on S1 and S2. Then a fire destroys S1 and S2 with
                their disks. Only S3 is left, with a log that ends before x=2.

                Predict: can S3 lead alone? Can it be forced to? What would be lost, and would anyone notice?
                """, """
                S3 alone is not a majority of three. It cannot be elected, nothing is committed, and no client can read
                a value that is certainly the latest. That is correct, because for all S3 knows, the other two servers
                may still be working without it.

                Only a human can know that they are permanently lost. An operator may then start a new cluster with the
                data of S3, as was done here with S6. This data did not include x=2, which had been committed and
                acknowledged to a client. Nothing in the new cluster shows that anything is missing.

                So an operator in this situation takes the server with the most up-to-date log, makes sure that no old
                server ever returns, because two clusters would then answer under one name, gives the new cluster its
                own name, and tells the users that the last acknowledged writes may be lost.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads, and x is 1. S3 is disconnected.", () -> {
            stage.write(1, "x=1");
            stage.network().isolate(3L);
        });
        Request write = stage.write(1, "x=2");
        stage.show();
        stage.expect("a client was told that x is 2", write::isDone);

        stage.say("S1 and S2 are permanently lost.");
        stage.server(1).crash();
        stage.server(2).crash();
        stage.network().heal();
        stage.passUntil("S3 times out", () -> stage.raft(3).role() == RoleName.PRE_CANDIDATE);
        stage.say("Clients send a write and a read to S3.");
        Request refused = stage.server(3).propose("x=3");
        Request read = stage.server(3).read("x");
        stage.offstage(
                "S3 requests votes again and again.",
                () -> stage.passUntil("the clients give up", () -> refused.hasFailed() && read.hasFailed()));
        stage.show();
        stage.expect("S3 does not lead", !stage.server(3).isLeader());

        stage.say("An operator reads the data of S3.");
        String saved = stage.server(3).readHere("x");
        Stage other = stage.another();
        other.say("The operator starts a new cluster of one server, S6, with the data of S3.");
        other.castWith(6, Configuration.of(6L));
        other.start();
        other.offstage("S6 elects itself.", () -> other.awaitLeader(6));
        Request restored = other.write(6, "x=" + saved);
        other.expect("the new cluster works", restored::isDone);
        other.expect(
                "x is 1, so an acknowledged write is lost",
                other.server(6).value("x").equals("1"));
    }
}
