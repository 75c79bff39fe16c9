package io.raftkv.raft.scenario.script;

import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Server;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** The same reads with and without a partition: consistent, available or fast, but never all at once. */
public final class CapAndPacelcMadeVisible implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("cap-and-pacelc-made-visible", "CAP and PACELC made visible", "-", """
                There are two kinds of reads. A linearizable read sees everything that was done before it. A
                serializable read returns the data that the server has. Both are tried at S3, a follower, first with and
                then without a connection to the others.

                Predict for each read: is there an answer? Is it the latest value? What does it cost when nothing is
                wrong?
                """, """
                Without a partition, both reads were right. The linearizable one needed a round trip to the leader,
                which forms a majority with S3, while the serializable one needed no messages. That is the E of PACELC:
                else, when there is no partition, consistency costs latency.

                During the partition, the linearizable read at S3 got no answer. S3 could not know what the others had
                done meanwhile, and they had set x to 2. The serializable read got an answer, but it was stale. At S1,
                on the side of the majority, everything continued to work. That is CAP: during a partition (P), a
                disconnected server can be consistent or available, but not both.

                Raft chooses consistency. But a client can choose with each read how much consistency it needs.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.beginWithLeader("S1 leads, and x is 1.", () -> stage.write(1, "x=1"));
        Server follower = stage.server(3);
        stage.say("Nothing is wrong. A client of S3 does a serializable read.");
        String quick = follower.readHere("x");
        stage.expect("it reads 1 at once", quick.equals("1"));
        stage.say("It does a linearizable read.");
        Duration begin = stage.now();
        Request slow = follower.read("x");
        stage.passUntil("the client has its answer", slow::isDone);
        Duration latency = stage.now().minus(begin);
        stage.expect(
                "it reads 1 after more than 1 ms",
                slow.told().equals("x=1") && latency.compareTo(Duration.ofMillis(1)) > 0);
        stage.settle();

        stage.say("S3 is disconnected, and x is set to 2.");
        stage.network().isolate(3L);
        Request write = stage.write(1, "x=2");
        stage.expect("the majority is available for writes", write::isDone);
        String stale = follower.readHere("x");
        stage.expect("S3 is available for serializable reads, but stale", stale.equals("1"));
        Request unavailable = follower.read("x");
        Request available = stage.server(1).read("x");
        stage.settle();
        stage.expect(
                "the majority is available for linearizable reads",
                available.told().equals("x=2"));
        stage.offstage("The client of S3 waits.", () -> stage.passUntil("the client gives up", unavailable::hasFailed));
        stage.expect("S3 is not available for linearizable reads", !unavailable.isDone());

        stage.say("The partition ends.");
        stage.network().heal();
        stage.passHeartbeats(3);
        Request after = follower.read("x");
        stage.settle();
        stage.expect("S3 reads 2", after.told().equals("x=2"));
    }
}
