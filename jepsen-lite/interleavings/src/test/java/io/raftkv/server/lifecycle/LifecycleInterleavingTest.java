package io.raftkv.server.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.interleaving.ManualScheduler;
import io.raftkv.interleaving.Race;
import io.raftkv.server.faults.AdjustableClock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LifecycleInterleavingTest {

    @Test
    void checkOnASharedLoopSeesTheLastWrite() {
        Race.explore(race -> {
            var scheduler = new ManualScheduler();
            var written = new AtomicInteger();
            var seen = new AtomicInteger();
            var check = new AfterWrites(
                    new SharedScheduler(scheduler),
                    "check",
                    now -> {
                        seen.set(written.get());
                        return now;
                    },
                    Duration.ZERO,
                    null);
            scheduler.runDue();
            race.thread(written::incrementAndGet, check::written, scheduler::runDue);
            race.thread(written::incrementAndGet, check::written, scheduler::runDue);
            race.thread(scheduler::runDue);
            race.atEnd(() -> assertThat(seen).hasValue(2));
        });
    }

    @Test
    void shareOfOneThreadRunsAllTasksOneAtATime() {
        Race.explore(race -> {
            var share = new ThreadShare(Runnable::run, 1, 2);
            var runs = new AtomicInteger();
            Runnable submit = () -> share.execute(() -> runs.set(runs.get() + 1));
            race.thread(submit, submit);
            race.thread(submit);
            race.atEnd(() -> assertThat(runs).hasValue(3));
        });
    }

    @Test
    void jumpsOfAClockAddUp() {
        Race.explore(race -> {
            var clock = new AdjustableClock(() -> 0);
            race.thread(() -> clock.jump(1));
            race.thread(() -> clock.jump(2));
            race.atEnd(() -> assertThat(clock.getAsLong()).isEqualTo(3));
        });
    }
}
