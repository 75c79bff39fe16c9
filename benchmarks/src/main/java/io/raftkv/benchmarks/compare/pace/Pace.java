package io.raftkv.benchmarks.compare.pace;

import io.raftkv.benchmarks.compare.Measurement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * Sends requests at a fixed rate, whether the earlier ones are answered or not. A stall therefore delays every request
 * that is sent during it, as it would for real clients.
 */
final class Pace {

    private static final long MAX_LATENCY_NANOS = TimeUnit.SECONDS.toNanos(30);

    private Pace() {}

    /** Returns when all requests are answered. Those without an answer after 30 s count as errors. */
    static Measurement keep(int perSecond, Duration duration, Supplier<CompletableFuture<?>> request)
            throws InterruptedException {
        var latencies = new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
        var succeeded = new AtomicLong();
        var ended = new Semaphore(0);
        int requests = (int) (perSecond * duration.toMillis() / 1000);
        long begin = System.nanoTime();
        for (int i = 0; i < requests; i++) {
            long due = begin + TimeUnit.SECONDS.toNanos(i) / perSecond;
            while (System.nanoTime() - due < 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            long sentAt = System.nanoTime();
            var _ = request.get().whenComplete((response, failure) -> {
                if (failure == null) {
                    latencies.recordValue(Math.min(System.nanoTime() - sentAt, MAX_LATENCY_NANOS));
                    succeeded.incrementAndGet();
                }
                ended.release();
            });
        }
        var _ = ended.tryAcquire(requests, MAX_LATENCY_NANOS, TimeUnit.NANOSECONDS);
        return Measurement.of(latencies, requests - succeeded.get(), System.nanoTime() - begin);
    }
}
