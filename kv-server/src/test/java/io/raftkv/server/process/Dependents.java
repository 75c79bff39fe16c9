package io.raftkv.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Lease;
import io.raftkv.client.Put;
import io.raftkv.client.Watch;
import io.raftkv.client.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;

/**
 * Programs that depend on the cluster all the time. Each watch has a key that is written again and again, and must see
 * each of its versions once. Each lease has a key that must never be missing. Each lock has two clients that want it,
 * and must never both have it.
 */
final class Dependents implements AutoCloseable {
    private static final Duration TTL = Duration.ofMinutes(5);

    /** While a client has a lock, and before it wants it again. */
    private static final Duration PAUSE = Duration.ofMillis(250);

    private final int size;
    private final int locks;
    private final List<KvClient> clients;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> runs = new ArrayList<>();
    private final List<Lease> leases = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final AtomicIntegerArray seen;
    private final AtomicIntegerArray holders;
    private final AtomicInteger turns = new AtomicInteger();
    private final ConcurrentLinkedQueue<String> faults = new ConcurrentLinkedQueue<>();
    private volatile boolean stopping;
    private int rounds;

    private Dependents(int size, List<Endpoint> endpoints) {
        this.size = size;
        this.locks = Math.ceilDiv(size, 50);
        this.holders = new AtomicIntegerArray(locks);
        this.seen = new AtomicIntegerArray(size);
        this.clients = endpoints.stream()
                .map(first -> {
                    var inThisOrder = new ArrayList<>(endpoints);
                    Collections.rotate(inThisOrder, -endpoints.indexOf(first));
                    return new KvClient(KvClientConfig.of(inThisOrder).requestTimeout(Duration.ofSeconds(30)));
                })
                .toList();
    }

    /** Opens this many watches and leases, in equal parts at each server, and a lock for each fifty. */
    static Dependents start(int size, List<Endpoint> endpoints) {
        var dependents = new Dependents(size, endpoints);
        for (int i = 0; i < size; i++) {
            var client = dependents.clients.get(i % endpoints.size());
            var lease = client.lease(TTL);
            client.put(Put.of("leased/" + i, "").lease(lease.id()));
            dependents.leases.add(lease);
            dependents.watch(i, client.watch(Watch.of("watched/" + i)));
        }
        for (int i = 0; i < 2 * dependents.locks; i++) {
            int lock = i / 2;
            var client = dependents.clients.get(i % endpoints.size());
            dependents.runs.add(dependents.threads.submit(() -> dependents.takeTurns(lock, client)));
        }
        return dependents;
    }

    private void watch(int number, Watcher watcher) {
        watchers.add(watcher);
        runs.add(threads.submit(() -> {
            try {
                while (true) {
                    for (var event : watcher.next().events()) {
                        int expected = seen.incrementAndGet(number);
                        if (event.pair().version() != expected) {
                            faults.add("watch " + number + " saw version "
                                    + event.pair().version() + " instead of " + expected);
                        }
                    }
                }
            } catch (CancellationException stopped) {
                return null;
            }
        }));
    }

    private void takeTurns(int number, KvClient client) {
        while (!stopping) {
            try (var lock = client.lock("turns/" + number, TTL)) {
                if (holders.incrementAndGet(number) != 1 && !lock.isLost()) {
                    faults.add("two clients have lock " + number);
                }
                Thread.sleep(PAUSE);
                holders.decrementAndGet(number);
                turns.incrementAndGet();
            } catch (KvException unavailable) {
                // Tries again.
            } catch (InterruptedException stopped) {
                return;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Writes each watched key once. A write of unknown outcome is repeated: the versions show how often it was done. */
    void writeRound() {
        rounds++;
        for (int i = 0; i < size; i++) {
            for (boolean written = false; !written; ) {
                try {
                    clients.getFirst().put("watched/" + i, "");
                    written = true;
                } catch (KvException again) {
                    // Watchers count versions, not writes.
                }
            }
        }
    }

    /** Fails if a watch missed or repeated an event, a lease or its key is gone, or a lock had two holders. */
    void check() {
        var client = clients.getFirst();
        int turnsBefore = turns.get();
        await("another turn of a lock").atMost(ServerProcess.TIMEOUT).until(() -> turns.get() > turnsBefore);
        for (int i = 0; i < size; i++) {
            int watch = i;
            var pair = client.get("watched/" + i).first();
            assertThat(pair).isNotNull();
            assertThat(pair.version()).isGreaterThanOrEqualTo(rounds);
            await("watch " + i + " has seen version " + pair.version())
                    .atMost(ServerProcess.TIMEOUT)
                    .until(() -> seen.get(watch) >= pair.version());
            assertThat(leases.get(i).isLost()).as("lease " + i + " is lost").isFalse();
            assertThat(client.get("leased/" + i).first())
                    .as("key of lease " + i)
                    .isNotNull();
        }
        assertThat(faults).isEmpty();
    }

    @Override
    public void close() {
        stopping = true;
        watchers.forEach(Watcher::close);
        threads.shutdownNow();
        clients.forEach(KvClient::close);
    }
}
