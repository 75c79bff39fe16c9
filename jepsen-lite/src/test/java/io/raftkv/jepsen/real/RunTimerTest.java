package io.raftkv.jepsen.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.os.Poll;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

class RunTimerTest {

    @Test
    void stepBehindASlowOneIsReportedAsLate() {
        var timer = new RunTimer();
        try {
            timer.start(
                    Schedule.parse("0ms kill start kill S1\n0ms kill end restart S1"),
                    step -> Poll.pause(Duration.ofMillis(700)));
            timer.await(() -> {});

            assertThat(timer.lateness()).contains("of the steps ran late, by up to");
        } finally {
            timer.executor().shutdownNow();
        }
    }

    @Test
    void slowStepOfASequenceDoesNotShrinkItsFaultToNothing() throws InterruptedException {
        var timer = new RunTimer();
        var ends = new LinkedBlockingQueue<Long>();
        try {
            timer.start(Schedule.parse("0ms roles start pause leader\n200ms roles end resume all"), step -> {
                Poll.pause(Duration.ofMillis(step.at().isZero() ? 300 : 0));
                ends.add(System.nanoTime());
            });

            long paused = ends.take();
            assertThat(Duration.ofNanos(ends.take() - paused)).isGreaterThanOrEqualTo(Duration.ofMillis(100));
        } finally {
            timer.executor().shutdownNow();
        }
    }
}
