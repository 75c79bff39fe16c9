package io.raftkv.benchmarks.compare.large;

import com.google.protobuf.ByteString;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Lease;
import io.raftkv.client.Op;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import io.raftkv.client.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.HdrHistogram.ConcurrentHistogram;

/** Updates of random keys at a steady rate, watches on a tenth of the namespaces, and a lease that must not be lost. */
final class Traffic implements AutoCloseable {
    private static final int KEYS_PER_TRANSACTION = 10;
    private static final int MAX_UNDER_WAY = 1_000;
    private static final ByteString WATCHED = ByteString.copyFromUtf8(Pods.TENTH);

    private record Update(ByteString key, long revision) {}

    private final KvClient client;
    private final Pods pods;
    private final Lease lease;
    private final List<Watcher> watchers;
    private final Semaphore underWay = new Semaphore(MAX_UNDER_WAY);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ConcurrentHistogram millis = new ConcurrentHistogram(3);
    private final LongAdder failed = new LongAdder();
    private final Set<Update> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<Update> seen = ConcurrentHashMap.newKeySet();

    Traffic(KvClient client, Pods pods, int updatesPerSecond) {
        this.client = client;
        this.pods = pods;
        this.lease = client.lease(Duration.ofSeconds(15));
        this.watchers = IntStream.range(0, Pods.NAMESPACES)
                .mapToObj(Pods::namespace)
                .filter(namespace -> namespace.startsWith(Pods.TENTH))
                .map(namespace -> client.watch(Watch.of(KeyRange.prefix(namespace))))
                .toList();
        watchers.forEach(this::follow);
        var _ = timer.scheduleAtFixedRate(
                this::update, 0, 1_000_000_000L * KEYS_PER_TRANSACTION / updatesPerSecond, TimeUnit.NANOSECONDS);
    }

    private void follow(Watcher watcher) {
        var _ = watcher.nextAsync().thenAcceptAsync(batch -> {
            batch.events()
                    .forEach(event ->
                            seen.add(new Update(event.pair().key(), event.pair().modRevision())));
            follow(watcher);
        });
    }

    private void update() {
        if (!underWay.tryAcquire()) {
            failed.increment();
            return;
        }
        var puts = IntStream.generate(pods::any)
                .distinct()
                .limit(KEYS_PER_TRANSACTION)
                .mapToObj(pods::put)
                .toList();
        var txn = Txn.when()
                .then(puts.stream()
                        .map(put -> Put.of(put.getKey(), put.getValue()))
                        .toArray(Op[]::new));
        long begin = System.nanoTime();
        var _ = client.txnAsync(txn).whenComplete((result, failure) -> {
            if (result == null) {
                failed.increment();
            } else {
                millis.recordValue(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin));
                puts.stream()
                        .filter(put -> put.getKey().startsWith(WATCHED))
                        .forEach(put -> acknowledged.add(
                                new Update(put.getKey(), result.header().revision())));
            }
            underWay.release();
        });
    }

    /** Ends the updates, waits up to a minute for their events, and returns whether all have arrived and the lease is held. */
    boolean finish() throws InterruptedException {
        timer.close();
        underWay.acquire(MAX_UNDER_WAY);
        for (int seconds = 0; seconds < 60 && !seen.containsAll(acknowledged); seconds++) {
            Thread.sleep(1_000);
        }
        return seen.containsAll(acknowledged) && !lease.isLost();
    }

    @Override
    public String toString() {
        var times = millis.copy();
        return String.format(
                Locale.ROOT,
                "%,d transactions, %,d failed; median %d ms, p99 %d ms, longest %d ms; %,d events, %,d outstanding; lease %s",
                times.getTotalCount(),
                failed.sum(),
                times.getValueAtPercentile(50),
                times.getValueAtPercentile(99),
                times.getMaxValue(),
                seen.size(),
                acknowledged.stream().filter(update -> !seen.contains(update)).count(),
                lease.isLost() ? "LOST" : "held");
    }

    @Override
    public void close() {
        timer.close();
        watchers.forEach(Watcher::close);
        lease.close();
    }
}
