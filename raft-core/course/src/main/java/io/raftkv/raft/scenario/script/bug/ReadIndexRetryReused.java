package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** The answer to one attempt of a read never serves another attempt (known bug readindex-retry-reused). */
public final class ReadIndexRetryReused implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson(
                "bug-readindex-retry-reused", "Known bug: the answer to an earlier try of a read", "D 6.4", """
                A client reads at S3. S3 asks S1, the leader, whose answer is delayed. Then S1 is suspended, and S2 is
                elected. S3 asks S2, and only then does S1's answer arrive.

                Predict: may S3 serve its reads with S1's answer?
                """, """
                There (etcd 20418): etcd repeated the request with the same id, and accepted the first answer with that
                id, from any server and for any attempt. Reads that had been added meanwhile were served with the index
                of a leader that had been replaced before they arrived. These stale reads were found in 2025 by
                suspending processes.

                Why: an answer confirms the state at the time of its request. The id identified the reads, not the
                request.

                Here: every attempt has its own id, so the answer to an abandoned attempt is ignored. The guard is
                PendingReads#grant on the server that asks. If the leader needs a round, ReadRounds likewise includes no
                reads that arrived after it had begun.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3);
        Network network = stage.network();
        stage.beginWithLeader("S1 leads, and x is 1.", () -> {
            stage.server(1).propose("x=1");
            stage.passHeartbeats(1);
        });
        stage.say("S3 asks S1 on behalf of a client. The answer is delayed.");
        network.hold(ForwardedReadResponse.class);
        Request read = stage.server(3).read("x");
        stage.settle();
        stage.expectEqual(
                "the number of answers on their way", 1, network.held().size());

        stage.say("S1 is suspended, S2 is elected, and x is set to 2.");
        stage.server(1).suspend();
        stage.awaitLeader(2);
        Request write = stage.server(2).propose("x=2");
        stage.passUntil("x=2 is done", write::isDone);
        stage.passUntil("S3 has applied it", () -> "2".equals(stage.server(3).value("x")));

        stage.say("Now S1's answer arrives. Meanwhile, S3 has asked S2.");
        network.deliver(1, 3);
        stage.expect("it serves no read", read::isPending);
        network.release();
        stage.passUntil("the read is answered", read::isDone);
        stage.expectEqual("the answer", "x=2", read.told());
    }
}
