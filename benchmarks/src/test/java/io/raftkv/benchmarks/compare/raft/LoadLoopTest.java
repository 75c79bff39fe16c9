package io.raftkv.benchmarks.compare.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.benchmarks.compare.Measurement;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LoadLoopTest {

    @Test
    void closedLoopHasNeverMoreThanItsWindowOutstanding() {
        try (var contender = new Delayed(Duration.ofMillis(2));
                var load = new LoadLoop(contender)) {
            var measurement = withProposals(() -> load.closed(8, 16, Duration.ofMillis(100)));

            assertThat(contender.mostOutstanding.get()).isBetween(1, 8);
            assertThat(measurement.p50()).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    @Test
    void openLoopCountsTheTimeThatAProposalWaitedToBeMade() throws InterruptedException {
        try (var contender = new Delayed(Duration.ZERO);
                var load = new LoadLoop(contender)) {
            contender.blockFirst = Duration.ofMillis(80); // so the proposals due meanwhile are late
            var measurement = load.open(1000, 16, Duration.ofMillis(100));

            assertThat(measurement.p50()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    @Test
    void proposalThatWasNeverMadeHasALatencyButIsNoOperation() throws InterruptedException {
        try (var contender = new Delayed(Duration.ZERO);
                var load = new LoadLoop(contender)) {
            contender.blockFirst = Duration.ofMillis(200); // beyond the end
            var measurement = load.open(1000, 16, Duration.ofMillis(100));

            assertThat(measurement.operations()).isEqualTo(1);
            assertThat(measurement.p50()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(100));
        }
    }

    @Test
    void failedProposalIsAnErrorAndNoOperation() {
        try (var contender = new Delayed(Duration.ZERO);
                var load = new LoadLoop(contender)) {
            contender.fail = true;
            var measurement = withProposals(() -> load.closed(1, 16, Duration.ofMillis(50)));

            assertThat(measurement.errors()).isPositive();
            assertThat(measurement.operations()).isZero();
        }
    }

    /** On a busy machine, a short run can be over before its first proposal. */
    private static Measurement withProposals(Callable<Measurement> run) {
        return await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(2))
                .until(run, measured -> measured.operations() + measured.errors() > 0);
    }

    /** Responds after a delay. */
    private static final class Delayed implements Contender {
        private final ScheduledExecutorService answers = Executors.newSingleThreadScheduledExecutor();
        private final AtomicInteger outstanding = new AtomicInteger();
        private final AtomicInteger mostOutstanding = new AtomicInteger();
        private final Duration delay;
        private Duration blockFirst = Duration.ZERO;
        private volatile boolean fail;

        Delayed(Duration delay) {
            this.delay = delay;
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public void handLeadershipTo(int member) {}

        @Override
        public void propose(ByteBuffer payload, Answer answer) {
            mostOutstanding.accumulateAndGet(outstanding.incrementAndGet(), Math::max);
            block();
            var _ = answers.schedule(() -> answer(answer), delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        /** Blocks the caller, as a library with a full queue does. */
        private void block() {
            long until = System.nanoTime() + blockFirst.toNanos();
            blockFirst = Duration.ZERO;
            while (System.nanoTime() < until) {
                Thread.onSpinWait();
            }
        }

        private void answer(Answer answer) {
            outstanding.decrementAndGet();
            if (fail) {
                answer.failed(new IllegalStateException("refused"));
            } else {
                answer.applied();
            }
        }

        @Override
        public void close() {
            answers.shutdownNow();
        }
    }
}
