package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Get;
import io.raftkv.client.HeldLock;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.server.config.ClusterStart;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Locks, elections, leases, watches and sessions of {@link KvClient} on a cluster of three. */
@Timeout(300)
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class HeldLocksTest {
    /** Long enough for a busy machine to renew a lease in time. */
    private static final Duration LONG = Duration.ofSeconds(200);

    @TempDir
    static Path directory;

    private static TestServers servers;
    private static List<TestServers.Place> places;
    private static KvClient client;

    @BeforeAll
    static void start() {
        servers = new TestServers(directory);
        places = List.of(TestServers.place("n1"), TestServers.place("n2"), TestServers.place("n3"));
        servers.form(places);
        client = TestServers.client(places);
    }

    @AfterAll
    static void stop() {
        client.close();
        servers.close();
    }

    @Test
    void writesOfASessionAreExecutedOnceEach() {
        var config = KvClientConfig.of(client.endpoints()).requestTimeout(Duration.ofSeconds(60));
        try (var repeating = KvClient.withSession(config)) {
            for (int i = 1; i <= 3; i++) {
                repeating.put("counter", Integer.toString(i));
            }
            var txn = repeating.txn(Txn.when().then(Put.of("counter", "4")));

            assertThat(txn.results()).hasSize(1);
            assertThat(repeating.delete("none").deleted()).isZero();
            assertThat(client.get("counter").first())
                    .isNotNull()
                    .satisfies(pair -> assertThat(pair.version()).isEqualTo(4));
        }
    }

    @Test
    void lockGoesFromOneToTheNextWithAHigherToken() throws Exception {
        var first = client.lock("job", LONG);
        var second = inBackground(() -> client.lock("job", LONG));
        awaitKeys("job/", 2);
        var third = inBackground(() -> client.lock("job", LONG));
        awaitKeys("job/", 3);
        assertThat(client.tryLock("job", LONG, Duration.ZERO)).isNull();
        awaitKeys("job/", 3);
        assertThat(second.isDone() || third.isDone()).isFalse();

        first.close();
        assertThat(second.get().token()).isGreaterThan(first.token());
        assertThat(third.isDone()).isFalse();
        second.get().close();
        try (var last = third.get()) {
            assertThat(last.token()).isGreaterThan(second.get().token());
        }
        awaitKeys("job/", 0);
    }

    @Test
    void holderLearnsThatItsLockIsGoneAndItsGuardedWriteDoesNothing() throws Exception {
        try (var lock = client.lock("guarded", LONG)) {
            var write = Txn.when(lock.held()).then(Put.of("result", "mine"));
            assertThat(client.txn(write).succeeded()).isTrue();
            assertThat(lock.isLost()).isFalse();

            client.delete(io.raftkv.client.Delete.of(KeyRange.of(lock.key())));

            lock.lost().get();
            assertThat(lock.isLost()).isTrue();
            assertThat(client.txn(write).succeeded()).isFalse();
        }
    }

    @Test
    void threadThatIsInterruptedWhileItWaitsLeavesTheLine() throws Exception {
        try (var held = client.lock("queue", LONG)) {
            var outcome = new FutureTask<HeldLock>(() -> client.lock("queue", LONG));
            var waiting = Thread.ofPlatform().start(outcome);
            awaitKeys("queue/", 2);

            waiting.interrupt();

            assertThatThrownBy(outcome::get).hasCauseInstanceOf(InterruptedException.class);
            awaitKeys("queue/", 1);
            assertThat(held.isLost()).isFalse();
        }
    }

    @Test
    void observerSeesWhoLeadsAndWhatTheyProclaim() throws Exception {
        assertThat(client.leader("boss")).isNull();
        try (var observer = client.observe("boss")) {
            var first = client.campaign("boss", "a", LONG);
            assertThat(observer.next().value().toStringUtf8()).isEqualTo("a");
            first.proclaim("a, again");
            assertThat(observer.next().value().toStringUtf8()).isEqualTo("a, again");
            var second = inBackground(() -> client.campaign("boss", "b", LONG));
            awaitKeys("boss/", 2);

            first.close();

            assertThat(observer.next().value().toStringUtf8()).isEqualTo("b");
            assertThat(second.get().key())
                    .isEqualTo(Objects.requireNonNull(client.leader("boss")).key());
            assertThatThrownBy(() -> first.proclaim("too late")).isInstanceOf(RequestRefusedException.class);
            second.get().close();
        }
    }

    @Test
    void keptLeaseOutlivesItsTimeAndTakesItsKeysWithIt() {
        var lease = client.lease(Duration.ofSeconds(2));
        client.put(Put.of("service/a", "here").lease(lease.id()));
        var granted = System.nanoTime();
        await().until(() -> System.nanoTime() - granted > 2 * lease.ttl().toNanos());
        // A busy machine may fail to renew it in time. Then this side has to know.
        assertThat(lease.isLost() || client.get("service/a").first() != null).isTrue();

        lease.close();

        assertThat(client.get("service/a").first()).isNull();
        assertThat(client.leases().timeToLive(lease.id()).remaining()).isNull();
    }

    @Test
    void watchOutlivesItsServerWithoutAGapOrARepetition() throws Exception {
        var place = places.getFirst();
        var config = KvClientConfig.of(client.endpoints()).requestTimeout(Duration.ofSeconds(60));
        // Without a session, a put may end with an unknown outcome when the leader changes.
        try (var writing = KvClient.withSession(config);
                var watching = TestServers.client(places);
                var watcher = watching.watch(Watch.of(KeyRange.prefix("count/")))) {
            var writer = CompletableFuture.runAsync(
                    () -> IntStream.range(0, 300).forEach(i -> writing.put("count/" + i, "")),
                    task -> Thread.ofPlatform().daemon().start(task));
            var seen = new ArrayList<String>();
            while (seen.size() < 300) {
                var next = watcher.nextAsync();
                // Shows a failure of the writer, instead of waiting for events that never come.
                CompletableFuture.anyOf(next, writer).get();
                for (var event : next.get().events()) {
                    assertThat(event.type()).isEqualTo(WatchEvent.Type.PUT);
                    seen.add(event.pair().key().toStringUtf8());
                }
                if (seen.size() > 50 && servers.server(place) != null) {
                    servers.stop(place);
                }
            }
            writer.get();
            assertThat(seen)
                    .doesNotHaveDuplicates()
                    .hasSize(300)
                    .startsWith("count/0")
                    .endsWith("count/299");
        } finally {
            servers.start(place, ClusterStart.NEW, places);
        }
    }

    private static <T> FutureTask<T> inBackground(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.ofPlatform().daemon().start(task);
        return task;
    }

    private static void awaitKeys(String prefix, int count) {
        await().until(() -> client.get(Get.of(KeyRange.prefix(prefix))).count() == count);
    }
}
