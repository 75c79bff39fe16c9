package io.raftkv.server.process;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Clients that write one key after another, each key once, and repeat failed writes. Failures are counted separately
 * for each phase of the test.
 */
final class SteadyWriters implements AutoCloseable {

    /** The request timeout for tests in which servers fail: clients soon ask another one. */
    static final Duration IMPATIENT = Duration.ofSeconds(5);

    /** After each write, so that the servers and other tests get processor time. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final List<Endpoint> endpoints;
    private final Duration requestTimeout;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> runs = new ArrayList<>();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Phase> phases = Collections.synchronizedMap(new LinkedHashMap<>());
    private volatile Phase phase = new Phase();
    private volatile boolean stopping;

    /** The results of one phase of the test. */
    static final class Phase {
        private final AtomicLong writes = new AtomicLong();
        private final AtomicInteger failures = new AtomicInteger();
        private final Histogram latencyNanos = new ConcurrentHistogram(3);
        private volatile String lastFailure = "";

        long writes() {
            return writes.get();
        }

        int failures() {
            return failures.get();
        }

        @Override
        public String toString() {
            return "%d writes, %d failed and were written again, p50 %.1f ms, p99 %.1f ms, longest %.1f ms%s"
                    .formatted(
                            writes.get(),
                            failures.get(),
                            latencyNanos.getValueAtPercentile(50) / 1e6,
                            latencyNanos.getValueAtPercentile(99) / 1e6,
                            latencyNanos.getMaxValue() / 1e6,
                            lastFailure.isEmpty() ? "" : "; the last: " + lastFailure);
        }
    }

    private SteadyWriters(List<Endpoint> endpoints, Duration requestTimeout) {
        this.endpoints = endpoints;
        this.requestTimeout = requestTimeout;
    }

    /** Starts this many clients, each of which begins with a different endpoint. */
    static SteadyWriters start(int howMany, List<Endpoint> endpoints, Duration requestTimeout) {
        var writers = new SteadyWriters(endpoints, requestTimeout);
        writers.begin("start");
        for (int i = 0; i < howMany; i++) {
            int number = i;
            writers.runs.add(CompletableFuture.runAsync(() -> writers.run(number), writers.threads));
        }
        return writers;
    }

    /** Starts a new phase. */
    Phase begin(String name) {
        phase = new Phase();
        phases.put(name, phase);
        return phase;
    }

    /** The results by phase. */
    Map<String, Phase> phases() {
        return phases;
    }

    /** All acknowledged pairs. */
    Map<String, String> acknowledged() {
        return acknowledged;
    }

    /** Waits for each client to finish its write. */
    void stop() {
        stopping = true;
        CompletableFuture.allOf(runs.toArray(CompletableFuture[]::new))
                .orTimeout(ServerProcess.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private void run(int number) {
        var inThisOrder = new ArrayList<>(endpoints);
        Collections.rotate(inThisOrder, number);
        try (var client = new KvClient(KvClientConfig.of(inThisOrder).requestTimeout(requestTimeout))) {
            for (int i = 0; !stopping; i++) {
                var key = "writer-" + number + "-" + i;
                write(client, key, "value of " + key);
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private void write(KvClient client, String key, String value) {
        var counted = phase;
        long begin = System.nanoTime();
        for (boolean written = false; !written; ) {
            try {
                client.put(key, value);
                written = true;
            } catch (KvException failure) {
                counted.failures.incrementAndGet();
                counted.lastFailure = String.valueOf(failure.getMessage());
            }
        }
        acknowledged.put(key, value);
        counted.writes.incrementAndGet();
        counted.latencyNanos.recordValue(System.nanoTime() - begin);
    }

    /** Stops the clients without waiting. */
    @Override
    public void close() {
        stopping = true;
        threads.shutdown();
    }
}
