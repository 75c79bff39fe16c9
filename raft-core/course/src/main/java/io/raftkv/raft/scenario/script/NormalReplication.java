package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;

/** Append, majority, commit, apply (P 5.3). */
public final class NormalReplication implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("normal-replication", "Normal replication", "P 5.3", """
                S1 leads, and a client of it sets x to 1. Messages from S1 to S3 are delayed.

                Predict: does the client have to wait for S3? When it has its answer, which servers know that the entry
                is committed, and which have applied it?
                """, """
                The leader appended the command to its log and sent it to both followers while it wrote the entry to its
                own disk. When the entry was on its disk and on that of S2, a majority had it. So the entry was
                committed, and the leader applied it and answered. The leader does not wait for the slowest server, and
                with five servers not even for the two slowest.

                S2 had the entry, but did not know that it was committed. The commit index is part of the next message,
                which was sent only for this purpose, because there were no new entries. S3 learned both at once when
                its messages arrived.

                S2 forwarded its client's command to the leader, and answered when it had applied the entry itself. So a
                client can talk to any server, and reads its own writes there.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads.");
        stage.show();

        stage.say("A client of S1 sets x to 1. Messages from S1 to S3 are held for now.");
        Server leader = stage.server(1);
        stage.network().hold(1, 3);
        Request request = leader.propose("x=1");
        stage.passUntil("the client has its answer", request::isDone);
        stage.show();
        stage.expect(
                "S1 has committed entry 2 and applied it", leader.value("x").equals("1"));
        stage.expect("S2 has the entry", stage.log(2).lastIndex() == 2);
        stage.expect("S2 does not know that it is committed", stage.log(2).commitIndex() == 1);
        stage.expect("S3 does not have it", stage.log(3).lastIndex() == 1);

        stage.say("The next message informs S2.");
        stage.settle();
        stage.expect("S2 has x=1", stage.server(2).value("x").equals("1"));

        stage.say("Now the messages to S3 arrive, and a client sends a command to S2, which is not the leader.");
        stage.network().release();
        stage.settle();
        Request forwarded = stage.server(2).propose("x=2");
        stage.passUntil("the client of S2 has its answer", forwarded::isDone);
        stage.settle();
        stage.show();
        stage.expect("all servers have x=2", everybodyHas(stage, "2"));
    }

    private static boolean everybodyHas(Stage stage, String value) {
        return stage.server(1).value("x").equals(value)
                && stage.server(2).value("x").equals(value)
                && stage.server(3).value("x").equals(value);
    }
}
