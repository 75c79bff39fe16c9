package io.raftkv.raft.scenario.script.bug;

import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Network;
import io.raftkv.raft.scenario.Request;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import java.time.Duration;

/** A lease starts when the heartbeats are sent, not when they are answered (known bug lease-read-clock). */
public final class LeaseReadClock implements Scenario {

    @Override
    public Lesson lesson() {
        return new Lesson("bug-lease-read-clock", "Known bug: a lease that begins too late", "D 6.4.1", """
                S1 serves reads under a lease. Its followers answer a heartbeat, but the responses take most of an
                election timeout to arrive. Then S1 is disconnected.

                Predict: how long may S1 serve reads without asking the others? When did the election timeouts of S2 and
                S3 start?
                """, """
                There (SOFAJRaft 24 and 34): the lease of SOFAJRaft started when the responses arrived. By then, part of
                the followers' election timeouts had already elapsed. They elected another leader while the old one
                still served reads under its lease. Earlier versions had even used the wall clock, which an operator or
                NTP can change.

                Why: a follower promises to wait from the moment when it receives the heartbeat. The leader does not
                know that moment, only that it cannot be earlier than the moment of sending.

                Here: a lease starts when the round begins, uses a monotonic clock, and is shorter than an election
                timeout by the allowed difference between clocks. The guard is Lease.
                """);
    }

    @Override
    public void play(Stage stage) {
        stage.cast(3, config -> config.withReadPolicy(new ReadPolicy.Lease(0.05)));
        Network network = stage.network();
        stage.beginWithLeader("S1 leads, and x is 1.", () -> {
            stage.server(1).propose("x=1");
            stage.passHeartbeats(3);
        });
        stage.expect("S1 serves a read under its lease at once", stage.server(1).read("x")::isDone);

        stage.say(
                "The next heartbeat arrives, but its responses are delayed. After that, all messages from S1 are lost.");
        network.hold(2, 1);
        network.hold(3, 1);
        stage.passHeartbeats(1);
        network.cut(1, 2);
        network.cut(1, 3);
        stage.pass(Duration.ofMillis(800));
        network.release();
        stage.settle();
        network.isolate(1L);

        stage.say("S2 times out and is elected, and x is set to 2.");
        stage.awaitLeader(2);
        Request write = stage.server(2).propose("x=2");
        stage.passUntil("x=2 is done", write::isDone);
        stage.expect("S1 still believes that it leads", stage.server(1)::isLeader);
        Request read = stage.server(1).read("x");
        stage.settle();
        stage.expect("but it does not serve reads without asking the others", read::isPending);

        network.heal();
        stage.passUntil("the read is answered", read::isDone);
        stage.expectEqual("the answer", "x=2", read.told());
    }
}
