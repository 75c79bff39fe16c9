package io.raftkv.benchmarks.compare.watch;

import io.raftkv.benchmarks.compare.Measurement;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import org.HdrHistogram.ConcurrentHistogram;

/** Clients that each grant or renew one lease after another. */
final class LeaseLoad implements AutoCloseable {
    private static final Duration TTL = Duration.ofHours(1);
    private static final long MAX_LATENCY_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final List<KvClient> clients = new ArrayList<>();
    private final ConcurrentLinkedQueue<Long> granted = new ConcurrentLinkedQueue<>();

    LeaseLoad(List<String> endpoints) {
        for (int i = 0; i < 2 * endpoints.size(); i++) {
            var inThisOrder = new ArrayList<>(endpoints);
            Collections.rotate(inThisOrder, i);
            clients.add(new KvClient(
                    KvClientConfig.of(inThisOrder.toArray(String[]::new)).requestTimeout(Duration.ofSeconds(30))));
        }
    }

    /** Grants this many leases. */
    Measurement grant(int count, int concurrency) {
        return run(
                count,
                concurrency,
                i -> client(i).leases().grantAsync(TTL).thenAccept(lease -> granted.add(lease.id())));
    }

    /** Renews each of the granted leases once. */
    Measurement keepAlive(int concurrency) {
        var ids = List.copyOf(granted);
        return run(ids.size(), concurrency, i -> client(i).leases().keepAliveAsync(ids.get(i)));
    }

    private KvClient client(int i) {
        return clients.get(i % clients.size());
    }

    private static Measurement run(int count, int concurrency, IntFunction<CompletableFuture<?>> operation) {
        var latencies = new ConcurrentHistogram(MAX_LATENCY_NANOS, 3);
        var errors = new AtomicLong();
        var next = new AtomicInteger();
        long begin = System.nanoTime();
        var ends = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < concurrency; i++) {
            var end = new CompletableFuture<Void>();
            ends.add(end);
            oneAfterAnother(count, next, operation, latencies, errors, end);
        }
        CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).join();
        return Measurement.of(latencies, errors.get(), System.nanoTime() - begin);
    }

    private static void oneAfterAnother(
            int count,
            AtomicInteger next,
            IntFunction<CompletableFuture<?>> operation,
            ConcurrentHistogram latencies,
            AtomicLong errors,
            CompletableFuture<Void> end) {
        int i = next.getAndIncrement();
        if (i >= count) {
            end.complete(null);
            return;
        }
        long sentAt = System.nanoTime();
        var _ = operation.apply(i).whenComplete((done, failure) -> {
            if (failure == null) {
                latencies.recordValue(Math.min(System.nanoTime() - sentAt, MAX_LATENCY_NANOS));
            } else {
                errors.incrementAndGet();
            }
            oneAfterAnother(count, next, operation, latencies, errors, end);
        });
    }

    @Override
    public void close() {
        clients.forEach(KvClient::close);
    }
}
