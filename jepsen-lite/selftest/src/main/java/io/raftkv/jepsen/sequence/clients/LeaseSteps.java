package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.eventually;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static io.raftkv.jepsen.sequence.SequenceRun.inBackground;
import static io.raftkv.jepsen.workload.internal.Etcd.bytes;

import io.raftkv.client.Delete;
import io.raftkv.client.HeldLock;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Leadership;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Checks leases that renew themselves, and the locks and elections that rely on them. */
record LeaseSteps(SequenceRun run, TestedStore store, KvClient client) {
    static final Duration LONG = Duration.ofMinutes(10);
    private static final Duration MOMENT = Duration.ofMillis(300);

    Map<String, SequenceRun.Step> steps() {
        return Map.of("leases", this::leases, "renewals", this::renewals, "queue", this::queue);
    }

    private void leases() {
        for (String key : List.of("attached", "attached-too")) {
            int ttl = run.random().nextInt(100, 1_000);
            var before = client.leases().list().ids();
            var output = store.expect("grant");
            String printed =
                    store.kvctl("lease grant " + ttl + output.flags(), "").require(0);
            var ids = client.leases().list().ids();
            var added = ids.stream().filter(each -> !before.contains(each)).toList();
            requireEqual("the number of leases that kvctl has granted", added.size(), 1);
            long id = added.getFirst();
            String hex = "%016x".formatted(id);
            String granted = "lease " + hex + " granted with TTL(" + ttl + "s)";
            output.in("s", granted).in("jf", id, ttl).in("t", hex, ttl + " s").compare("lease grant", printed);
            client.put(Put.of(key, "").lease(id));
            output = store.expect("renew").in("s", "lease " + hex + " keepalived with TTL(" + ttl + ")");
            output.in("jf", id, ttl).in("t", hex, ttl + " s").check("lease keep-alive --once " + hex, "");
            var known = client.leases().timeToLive(id);
            requireEqual("the TTL of lease " + hex, known.granted(), Duration.ofSeconds(ttl));
            requireEqual("the keys of lease " + hex, known.keys(), List.of(bytes(key)));
            var list = store.expect("leases").in("s", "found " + ids.size() + " leases");
            ids.forEach(each -> list.in("jf", each).in("st", "%016x".formatted(each)));
            list.check("lease list", "");
            output = store.expect("revoke").in("s", "lease " + hex + " revoked");
            output.in("t", hex, "revoked").check("lease revoke " + hex, "");
            output = store.expect("ttl").in("s", "lease " + hex + " already expired");
            output.in("jf", id, -1).in("t", hex, "0 s", "expired").check("lease timetolive --keys " + hex, "");
            requireRefusal(
                    "the renewal of a revoked lease", () -> client.leases().keepAlive(id));
        }
    }

    private void renewals() {
        var ttl = Duration.ofSeconds(run.random().nextInt(3, 5));
        var lease = client.lease(ttl.minusMillis(run.random().nextInt(1_000)));
        requireEqual("a TTL, which is rounded up", lease.ttl(), ttl);
        long other = client.leases().grant(ttl).id();
        client.put(Put.of("alive/library", "").lease(lease.id()));
        client.put(Put.of("alive/kvctl", "").lease(other));
        var renewing = inBackground(() -> store.kvctl("lease keep-alive " + Long.toHexString(other), ""));
        var pairs = store.pairs("alive/", 0);
        VirtualTime.sleep(ttl.multipliedBy(2));
        requireEqual("the keys of renewed leases after twice their TTL", store.pairs("alive/", 0), pairs);
        requireEqual("whether a renewed lease is lost", lease.isLost(), false);
        client.leases().revoke(other);
        await("the end of kvctl lease keep-alive", renewing).require(1);
        var lost = lease.lost();
        TestedStore.SERVERS.forEach(run.network()::isolate);
        VirtualTime.sleep(ttl.plus(MOMENT));
        requireEqual("whether a lease is lost after its TTL without a majority", lost.isDone(), true);
        store.awaitService();
        eventually(() -> requireEqual("the keys of ended leases", store.pairs("alive/", 0), Map.of()));
    }

    /** Locks and candidates wait in one queue. Those behind a client that gives up must go on waiting. */
    private void queue() throws Exception {
        HeldLock holder = client.lock("job", LONG);
        try (var other = client.tryLock("job2", LONG, Duration.ZERO);
                var observer = client.observe("job")) {
            requireEqual("whether tryLock gets a free lock", other != null, true);
            var impatient = inBackground(() -> client.tryLock("job", LONG, MOMENT.multipliedBy(2)) != null);
            var waiting = new ArrayList<CompletableFuture<Leadership>>();
            for (String value : List.of("a", "b", "c")) {
                VirtualTime.sleep(MOMENT);
                waiting.add(inBackground(() -> client.campaign("job", value, LONG)));
            }
            requireEqual("whether tryLock gets a held lock", await("the end of tryLock", impatient), false);
            VirtualTime.sleep(MOMENT);
            store.withFault(() -> {});
            for (String value : List.of("a", "b", "c")) {
                waiting.forEach(
                        next -> requireEqual("whether a client behind the holder is done", next.isDone(), false));
                end(holder);
                var next = await("the turn of candidate " + value, waiting.removeFirst());
                require(next.token() > holder.token(), "fencing token " + next.token() + " follows " + holder.token());
                requireEqual(
                        "the observed leader",
                        await("a leader", inBackground(observer::next)).value(),
                        bytes(value));
                var news = inBackground(observer::next);
                VirtualTime.sleep(MOMENT);
                next.proclaim(store.value());
                requireEqual("the observed proclamation", await("a proclamation", news), client.leader("job"));
                holder = next;
            }
        }
        end(holder);
        for (String line : List.of("lock --ttl=900 job", "elect --ttl=900 job proposal")) {
            var output = store.expect("holder");
            var command = inBackground(() -> store.kvctl(line + output.flags(), ""));
            VirtualTime.sleep(MOMENT.multipliedBy(3));
            output.pairs(List.copyOf(store.pairs("job/", 0).values())).in("jf", 1);
            client.delete(Delete.of(KeyRange.prefix("job/")));
            output.compare(line, await("the end of kvctl " + line, command).require(1));
        }
    }

    private void end(HeldLock holder) {
        var guard = Txn.when(holder.held());
        requireEqual("the reason for the loss of a held lock", holder.lossReason(), null);
        requireEqual("the guard of a held lock", client.txn(guard).succeeded(), true);
        store.next("end", List.<Runnable>of(holder::close, () -> client.delete(Delete.of(holder.key()))))
                .run();
        await("the news that a lock has ended", holder.lost());
        requireEqual("the guard of an ended lock", client.txn(guard).succeeded(), false);
        if (holder instanceof Leadership former) {
            requireRefusal("a proclamation of a former leader", () -> former.proclaim("late"));
        }
    }
}
