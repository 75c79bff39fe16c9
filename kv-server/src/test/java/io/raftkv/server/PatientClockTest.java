package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PatientClockTest {
    private final AtomicLong real = new AtomicLong();
    private final PatientClock clock = new PatientClock(real::get);

    @Test
    void followsRealTimeOnAQuietMachine() {
        for (int round = 0; round < 100; round++) {
            real.addAndGet(Duration.ofMillis(10).toNanos());
            clock.beginRound();
        }

        assertThat(clock.getAsLong()).isEqualTo(real.get());
    }

    @Test
    void stallOfTenSecondsIsShorterThanAnElectionTimeout() {
        real.addAndGet(Duration.ofSeconds(10).toNanos());
        clock.beginRound();

        assertThat(Duration.ofNanos(clock.getAsLong())).isLessThan(Duration.ofMillis(150));
    }

    @Test
    void waitsForALoopThatIsHeldUp() {
        synchronized (clock) {
            var loop = Thread.ofPlatform().name("n1/raft-log-writer").start(clock::beginRound);

            await().until(() -> PatientClock.workingThreads().contains(loop));
        }
    }
}
