package io.raftkv.jepsen.selftest;

import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchEvents;
import io.raftkv.client.Watcher;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.jepsen.selftest.ClientScenario.Script;
import io.raftkv.jepsen.sim.machine.CallFaults;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The part of a {@link ClientScenario} in which each {@link Watcher} must deliver every change once and in order. */
final class WatchScenario {
    private static final int CLIENTS = 30;
    private static final int WRITES = 40;
    private static final String PREFIX = "watch/";
    private static final Duration WRITING = Duration.ofSeconds(4);

    private record Change(long revision, WatchEvent.Type type, String key) {
        @Override
        public String toString() {
            return type + " " + key + " at revision " + revision;
        }
    }

    private final ClientScenario scenario;

    /** All changes so far. One write follows the other, so they are in order. */
    private final List<Change> changes = new ArrayList<>();

    private long compacted;

    WatchScenario(ClientScenario scenario) {
        this.scenario = scenario;
    }

    void begin() {
        write(WRITES, scenario.random().nextInt(3) == 0 ? scenario.random().nextInt(1, WRITES) : -1);
        scenario.atEnd(() -> scenario.require(
                changes.size() >= WRITES / 2,
                () -> "a cluster without faults has made only " + changes.size() + " changes for " + WRITES
                        + " writes"));
        var possibleFaults = List.of(
                CallFaults.REFUSED,
                CallFaults.resetAfterResponses(0),
                CallFaults.resetAfterResponses(1),
                CallFaults.resetAfterResponses(1),
                CallFaults.resetAfterResponses(2),
                CallFaults.resetAfterResponses(3),
                new CallFaults(
                        Duration.ofMillis(700).toNanos(),
                        Long.MAX_VALUE,
                        Duration.ofMillis(200).toNanos()));
        for (int number = 0; number < CLIENTS; number++) {
            Script script = scenario.script(4, possibleFaults, List.of(CallFaults.GOOD));
            scenario.within(WRITING.dividedBy(2), () -> new Reader(script).begin());
        }
    }

    /** Puts two keys at once, or deletes one of the latest two. */
    private void write(int left, int leftAtCompaction) {
        if (left == 0) {
            return;
        }
        var txn = TxnRequest.newBuilder();
        boolean deletes = !changes.isEmpty()
                && changes.getLast().type() == WatchEvent.Type.PUT
                && scenario.random().nextBoolean();
        var keys =
                deletes ? List.of(changes.getLast().key()) : List.of(PREFIX + "a" + left % 3, PREFIX + "b" + left % 2);
        keys.forEach(key -> txn.addSuccess(deletes ? Etcd.op(Etcd.delete(key)) : Etcd.op(Etcd.put(key, "" + left))));
        var _ = scenario.store().txn(txn.build()).whenComplete((answer, failure) -> {
            if (failure != null) {
                // The change of the password may overtake a write.
                boolean isOutdated = String.valueOf(failure.getMessage()).contains("revision of auth store is old");
                scenario.require(isOutdated, () -> "a cluster without faults has failed a write: " + failure);
                scenario.within(Duration.ofMillis(1), () -> write(left - 1, leftAtCompaction));
                return;
            }
            long revision = answer.getHeader().getRevision();
            var type = deletes ? WatchEvent.Type.DELETE : WatchEvent.Type.PUT;
            keys.forEach(key -> changes.add(new Change(revision, type, key)));
            if (left == leftAtCompaction) {
                compacted = revision;
                var _ = scenario.store().compact(Etcd.compact(revision));
            }
            scenario.within(WRITING.multipliedBy(2).dividedBy(WRITES), () -> write(left - 1, leftAtCompaction));
        });
    }

    /** One watch, and what it has delivered. */
    private final class Reader {
        private final Script script;
        private final Watch watch = drawWatch();
        private final Duration pause = scenario.anyOf(List.of(Duration.ofNanos(1), Duration.ofMillis(300)));
        private final List<Change> delivered = new ArrayList<>();

        /** The first revision that must be delivered. Without a start revision, a server that lags may begin earlier. */
        private long first = watch.startRevision();

        /** No change up to this revision may still be missing, apart from those that wait to be taken. */
        private long progress;

        /** The watch cannot begin before this revision, even at the server that lags. */
        private final long earliest = watch.startRevision() > 0 ? first : scenario.lowestRevision();

        private @Nullable Throwable end;

        Reader(Script script) {
            this.script = script;
        }

        private Watch drawWatch() {
            Watch all = Watch.of(KeyRange.prefix(PREFIX));
            long latest = changes.isEmpty() ? 1 : changes.getLast().revision();
            Watch placed = all.from(scenario.anyOf(List.of(0L, 0L, 0L, 1L, latest, latest + 1, latest + 10)));
            return scenario.anyOf(
                    List.of(placed, placed, placed.only(WatchEvent.Type.PUT), placed.only(WatchEvent.Type.DELETE)));
        }

        void begin() {
            KvClient client = scenario.client(script, Set.of(WatchGrpc.getWatchMethod()), callFaults -> {});
            var _ = client.watchAsync(watch).whenComplete((watcher, failure) -> {
                end = failure;
                if (failure == null) {
                    first = first == 0 ? scenario.revision() + 1 : first;
                    take(watcher);
                    scenario.within(WRITING, () -> {
                        var _ = watcher.progressAsync().thenAccept(revision -> progress = revision);
                    });
                }
            });
            scenario.atEnd(this::judge);
        }

        private void take(Watcher watcher) {
            CompletableFuture<WatchEvents> next = watcher.nextAsync();
            if (!next.isDone()) {
                requireUpTo(progress, "has reported progress to revision " + progress + " without ");
            }
            if (scenario.random().nextInt(8) == 0) { // a cancelled wait must lose nothing
                scenario.within(pause, () -> next.cancel(false));
            }
            var _ = next.whenComplete((events, failure) -> {
                if (failure == null) {
                    events.events()
                            .forEach(event -> delivered.add(new Change(
                                    event.pair().modRevision(),
                                    event.type(),
                                    event.pair().key().toStringUtf8())));
                } else if (!next.isCancelled()) {
                    end = failure;
                    return;
                }
                scenario.within(pause, () -> take(watcher));
            });
        }

        private void judge() {
            List<Change> due = due();
            for (int i = 0; i < delivered.size(); i++) {
                Change got = delivered.get(i);
                Object expected = i < due.size() ? due.get(i) : "nothing";
                scenario.require(
                        got.equals(expected), () -> this + " has delivered " + got + " in place of " + expected);
            }
            if (end == null) {
                requireUpTo(Long.MAX_VALUE, "has never delivered ");
            } else {
                Throwable cause = end instanceof CompletionException ? end.getCause() : end;
                long reached =
                        delivered.isEmpty() ? earliest - 1 : delivered.getLast().revision();
                scenario.require(
                        cause instanceof HistoryCompactedException && compacted > Math.max(0, reached),
                        () -> this + " has ended without a reason: " + cause);
            }
        }

        private void requireUpTo(long revision, String complaint) {
            due().stream()
                    .skip(delivered.size())
                    .filter(change -> change.revision() <= revision)
                    .findFirst()
                    .ifPresent(change -> scenario.require(false, () -> this + " " + complaint + change));
        }

        private List<Change> due() {
            long from = watch.startRevision() > 0 || delivered.isEmpty()
                    ? first
                    : Math.min(first, delivered.getFirst().revision());
            return changes.stream()
                    .filter(change -> change.revision() >= from && watch.types().contains(change.type()))
                    .toList();
        }

        @Override
        public String toString() {
            return "a watch from " + (watch.startRevision() == 0 ? "now" : "revision " + watch.startRevision())
                    + " (connections: " + script + ")";
        }
    }
}
