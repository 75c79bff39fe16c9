package io.raftkv.raft.scenario.script;

import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;

/** Lease reads are fast, but stale if a clock is wrong (D 6.4.1). Negative control. */
public final class LeaseReadGoodClocksAndADriftingClock implements Scenario {

    private static final double ALLOWED_DRIFT = 0.01;
    private static final double RATE_OF_THE_BAD_CLOCK = 0.3;

    @Override
    public Lesson lesson() {
        return new Lesson(
                "lease-read-good-clocks-and-a-drifting-clock",
                "Lease read, good clocks and a drifting clock",
                "D 6.4.1",
                """
                These servers use lease reads. A server that has heard from a leader does not vote for another one for
                an election timeout. So a leader that was confirmed recently need not ask again. This assumes that no
                clock is wrong by more than 1 %.

                First the clocks are correct. Then the clock of S1 advances by only 0.3 s per second, and S1 is
                disconnected.

                Predict: how many messages does a read need while the lease is valid? What does a client of S1 read when
                the others have a new leader?
                """,
                """
                With correct clocks, the read was answered at once from the state machine, without any message. The
                lease starts when the confirmed round was sent, lasts slightly less than an election timeout, and is
                renewed by each heartbeat. So it ends before another server can be elected.

                All of this depends on clocks. The clock of S1 was slow by 70 %, not 1 %. So for S1 the lease was still
                valid when the others had waited for an election timeout and elected S2. The read was stale, and no
                message could have warned S1.

                ReadIndex does not depend on clocks. That is why it is the default, and why the clock drift is part of
                the setting for lease reads. The clock of a suspended virtual machine stops, which no allowed drift
                covers.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3, config -> config.withReadPolicy(new ReadPolicy.Lease(ALLOWED_DRIFT)));
        stage.beginWithLeader("S1 leads, and x is 1.", () -> {
            stage.server(1).propose("x=1");
            stage.passHeartbeats(3);
        });
        stage.say("A client of S1 reads x.");
        Request good = stage.server(1).read("x");
        stage.expect("the client has its answer before any time has passed", good::isDone);
        stage.expect("x is 1", good.told().equals("x=1"));

        stage.say("The clock of S1 becomes slow, and S1 is disconnected.");
        stage.server(1).clock().goAt(RATE_OF_THE_BAD_CLOCK);
        stage.network().isolate(1L);
        stage.offstage("The others elect S2, and a client of S2 sets x to 2.", () -> {
            stage.awaitLeader(2);
            Request write = stage.write(2, "x=2");
            stage.expect("the client of S2 knows that x is 2", write::isDone);
        });
        stage.show();
        stage.say("A client of S1 reads x.");
        Request bad = stage.server(1).read("x");
        stage.expect("the client has its answer before any time has passed", bad::isDone);
        stage.expect("the read is stale", bad.told().equals("x=1"));
    }
}
