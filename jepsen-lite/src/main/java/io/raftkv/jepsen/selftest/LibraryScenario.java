package io.raftkv.jepsen.selftest;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;

import io.raftkv.jepsen.sequence.ScenarioFailure;
import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.HeldLock;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.LeaderObserver;
import io.raftkv.client.Leadership;
import io.raftkv.client.Lease;
import io.raftkv.client.Leases;
import io.raftkv.client.Previous;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.Watcher;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.workload.Etcd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;

/**
 * Uses the parts of the client library that block or need real time, which the simulation cannot: pages, watchers, leases
 * that renew themselves, locks and elections. For a cluster without faults. Methods throw a {@link ScenarioFailure}.
 */
record LibraryScenario(KvClient client) {

    private static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration SHORT = Duration.ofSeconds(5);

    /** Runs all parts. {@code many} must have more keys than a page. */
    void run(KeyRange many) {
        long begun = System.nanoTime();
        try (Lease renewed = client.lease(SHORT)) {
            client.put(Put.of("renewed", "1").lease(renewed.id()));
            pages(many);
            prefixes();
            watchers();
            leases();
            locks();
            elections();
            Poll.pause(SHORT.plusSeconds(2).minusNanos(System.nanoTime() - begun));
            boolean exists = client.get("renewed").first() != null;
            boolean isLost = renewed.isLost();
            require(exists || isLost, "the key of a lease is gone, but the library says that the lease is not lost");
            if (isLost) {
                // The machine may have stalled, which does not happen every time.
                until("no lease is renewed in time", this::outlastsItsTtl);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new HarnessException("interrupted", interrupted);
        }
        until(
                "the key of a closed lease still exists",
                () -> client.get("renewed").first() == null);
    }

    private boolean outlastsItsTtl() {
        try (Lease lease = client.lease(SHORT)) {
            Poll.pause(SHORT.plusSeconds(2));
            return !lease.isLost();
        }
    }

    /** Pages must add up to the answer to one request, although the keys change meanwhile. */
    private void pages(KeyRange many) {
        var all = Get.of(many);
        List<KeyValue> pairs = client.get(all).pairs();
        long first = pairs.get(10).createRevision();
        long last = pairs.get(pairs.size() - 10).createRevision();
        var gets = List.of(
                all,
                all.limit(pairs.size() - 1),
                all.limit(pairs.size()),
                all.content(Get.Content.KEYS).created(new Get.Revisions(first, last)),
                all.modified(new Get.Revisions(first, last)).atRevision(last),
                all.sortedBy(Get.SortTarget.KEY, Get.SortOrder.DESCEND),
                all.sortedBy(Get.SortTarget.VALUE, Get.SortOrder.ASCEND).content(Get.Content.KEYS),
                all.sortedBy(Get.SortTarget.MOD, Get.SortOrder.DESCEND).limit(pairs.size() - 5),
                all.sortedBy(Get.SortTarget.CREATE, Get.SortOrder.ASCEND));
        for (Get get : gets) {
            GetResult whole = client.get(get);
            var paged = new ArrayList<KeyValue>();
            boolean more = false;
            for (GetResult page : client.getInPages(get)) {
                if (paged.isEmpty()) {
                    client.put(Put.of(
                            pairs.getLast().key(),
                            Etcd.bytes("after " + page.header().revision())));
                }
                paged.addAll(page.pairs());
                more = page.more();
            }
            requireEqual("the pairs in the pages of " + get, paged, whole.pairs());
            requireEqual("whether there is more after the pages of " + get, more, whole.more());
        }
    }

    /** The end of a prefix needs a carry if its last bytes are the highest. */
    private void prefixes() {
        List<ByteString> keys = Stream.of("70", "70fe", "70ff", "70ff00", "70ffff", "71", "7100")
                .map(ByteString::fromHex)
                .toList();
        keys.forEach(key -> client.put(Put.of(key, key)));
        for (ByteString prefix : keys) {
            var found =
                    client.get(Get.of(KeyRange.prefix(prefix))).pairs().stream().map(KeyValue::key);
            requireEqual(
                    "the keys with the prefix " + HexFormat.of().formatHex(prefix.toByteArray()),
                    found.toList(),
                    keys.stream().filter(key -> key.startsWith(prefix)).toList());
        }
        ByteString absent = Etcd.bytes("absent");
        for (var compare : List.of(
                Compare.exists(keys.getFirst()),
                Compare.absent(absent),
                Compare.modRevisionEquals(absent, 0),
                Compare.valueEquals(keys.getLast(), keys.getLast()))) {
            require(client.txn(Txn.when(compare)).succeeded(), compare + " does not hold");
        }
        for (var compare : List.of(Compare.absent(keys.getFirst()), Compare.exists(absent))) {
            require(!client.txn(Txn.when(compare)).succeeded(), compare + " holds");
        }
    }

    private void watchers() {
        var keys = Watch.of(KeyRange.prefix("watched/"));
        Header read = client.put("watched/a", "1").header();
        KeyValue before = client.get("watched/a").first();
        client.put("watched/a", "2");
        KeyValue after = Objects.requireNonNull(client.get("watched/a").first());
        try (var all = client.watchAfter(read, keys.previous(Previous.RETURNED));
                var deletions = client.watch(keys.only(WatchEvent.Type.DELETE));
                var puts = client.watch(keys.from(after.modRevision() + 1).only(WatchEvent.Type.PUT))) {
            client.put("watched/b", "3");
            long deleted = client.delete("watched/a").header().revision();
            long last = client.put("watched/b", "4").header().revision();
            requireEqual(
                    "the first event after a read",
                    events(all, 1).getFirst(),
                    new WatchEvent(WatchEvent.Type.PUT, after, before));
            requireEqual("the revisions of deletions", revisionsOf(events(deletions, 1)), List.of(deleted));
            requireEqual("the revisions of puts", revisionsOf(events(puts, 2)), List.of(deleted - 1, last));
            client.compact(deleted);
        }
        // A member that lags behind has not compacted yet, and sends the event.
        until("a watch from a compacted revision is not refused", () -> {
            try (var old = client.watch(keys.from(after.modRevision()))) {
                requireEqual(
                        "the first event of a watch",
                        revisionsOf(events(old, 1)).getFirst(),
                        after.modRevision());
                return false;
            } catch (HistoryCompactedException expected) {
                return true;
            }
        });
    }

    private static List<WatchEvent> events(Watcher watcher, int atLeast) {
        var events = new ArrayList<WatchEvent>();
        while (events.size() < atLeast) {
            events.addAll(await("an event of a watch", watcher.nextAsync()).events());
        }
        return events;
    }

    private static List<Long> revisionsOf(List<WatchEvent> events) {
        return events.stream().map(event -> event.pair().modRevision()).toList();
    }

    private void leases() {
        Leases leases = client.leases();
        var granted = leases.grant(LONG.minusMillis(900));
        long id = granted.id();
        requireEqual("a TTL, which is rounded up", granted.ttl(), LONG);
        client.put(Put.of("leased", "1").lease(id));
        requireEqual("the TTL after a renewal", leases.keepAlive(id), LONG);
        var known = leases.timeToLive(id);
        requireEqual(
                "the TTL and the keys of a lease",
                List.of(known.granted(), known.keys()),
                List.of(LONG, List.of(Etcd.bytes("leased"))));
        require(leases.list().ids().contains(id), "a lease is not listed");
        leases.revoke(id);
        requireEqual("the time of a revoked lease", leases.timeToLive(id).remaining(), null);
        requireRefusal("the renewal of a revoked lease", () -> leases.keepAlive(id));
    }

    /** The third client must go on waiting when the second one gives up. */
    private void locks() throws InterruptedException {
        HeldLock first = client.lock("drill-lock", LONG);
        try (var other = client.tryLock("drill-lock2", LONG, LONG)) {
            require(other != null, "a free lock was not granted");
        }
        var second = inBackground(() -> Optional.ofNullable(client.tryLock("drill-lock", LONG, Duration.ofSeconds(1))));
        var third = inBackground(() -> client.lock("drill-lock", LONG));
        require(await("the end of tryLock", second).isEmpty(), "tryLock got a lock that was held");
        Poll.pause(Duration.ofMillis(300));
        require(third.state() != Future.State.SUCCESS, "two clients hold one lock");
        require(client.txn(Txn.when(first.held())).succeeded(), "the holder of a lock does not pass its guard");
        first.close();
        try (HeldLock next = await("the turn for a lock", third)) {
            require(next.token() > first.token(), "the fencing token of a lock has not increased");
            require(!client.txn(Txn.when(first.held())).succeeded(), "a former holder of a lock passes its guard");
            require(!next.isLost(), "a lock is lost without a reason");
            client.delete(Delete.of(next.key()));
            await("the loss of a lock whose key was deleted", next.lost());
        }
    }

    private void elections() throws InterruptedException {
        String name = "drill-election";
        try (var observer = client.observe(name)) {
            Leadership first = client.campaign(name, "a", LONG);
            var second = inBackground(() -> client.campaign(name, "b", LONG));
            requireLeader(observer, "a");
            first.proclaim("c");
            requireLeader(observer, "c");
            KeyValue leader = client.leader(name);
            requireEqual("the leader", leader == null ? null : leader.key(), first.key());
            require(second.state() != Future.State.SUCCESS, "an election has two leaders");
            first.close();
            try (Leadership next = await("the turn in an election", second)) {
                requireLeader(observer, "b");
                requireRefusal("a proclamation of a former leader", () -> first.proclaim("d"));
                next.proclaim("e");
            }
        }
    }

    private static void requireLeader(LeaderObserver observer, String value) {
        KeyValue leader = await("the news of a leader", inBackground(observer::next));
        requireEqual("the observed leader", leader.value().toStringUtf8(), value);
    }

    private static <T> CompletableFuture<T> inBackground(Callable<T> call) {
        var result = new CompletableFuture<T>();
        Thread.ofVirtual().start(() -> {
            try {
                result.complete(call.call());
            } catch (Exception failure) {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }
}
