package io.raftkv.jepsen.workload;

import io.raftkv.client.KeyRange;
import io.raftkv.client.Watch;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.mvccpb.Event;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.WatchChecker;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.LibraryCalls;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Some clients write to a few keys, and the others watch all of these keys. A watcher ends its watch after a while, and
 * starts another one at the next revision, mostly at another server. Some watchers read slowly, and some start again at
 * the first revision. One in two uses the client library, where there is one, which also changes servers within a watch.
 */
final class WatchWorkload implements Workload {

    private static final String FROM = "k";
    private static final String TO = "l";
    private static final int KEYS = 4;
    private static final long FIRST_REVISION = 2;
    private static final int CLIENTS_PER_WRITER = 3;
    private static final int WATCHES_PER_NEW_BEGINNING = 20;
    private static final long SHORTEST_MILLIS = 50;
    private static final long LONGEST_MILLIS = 1_500;
    private static final Duration FINAL_WATCH = Duration.ofMillis(400);

    /** The first revision that each watching client has not seen. */
    private final Map<Integer, Long> next = new TreeMap<>();

    private long lastValue;

    /** The latest revision of an acknowledged write. With real servers, other threads update it. */
    private final LongAccumulator written = new LongAccumulator(Math::max, 0);

    @Override
    public Attempt next(RandomGenerator random, int client) {
        return client % CLIENTS_PER_WRITER == 0 ? write(random) : watch(random, client);
    }

    private Attempt write(RandomGenerator random) {
        String key = FROM + random.nextInt(KEYS);
        String other = FROM + random.nextInt(KEYS);
        Map<String, Object> asked = new HashMap<>();
        asked.put(key, ++lastValue);
        var request = TxnRequest.newBuilder().addSuccess(Etcd.op(Etcd.put(key, Long.toString(lastValue))));
        if (!other.equals(key)) {
            asked.put(other, null);
            request.addSuccess(Etcd.op(Etcd.delete(other)));
        }
        return new Attempt(
                "write",
                null,
                asked,
                store -> store.txn(request.build()).thenApply(txn -> {
                    long revision = txn.getHeader().getRevision();
                    written.accumulate(revision);
                    return new Answer(revision);
                }));
    }

    private Attempt watch(RandomGenerator random, int client) {
        var time = Duration.ofMillis(random.nextLong(SHORTEST_MILLIS, LONGEST_MILLIS));
        var pause = random.nextBoolean() ? Duration.ZERO : time.dividedBy(random.nextInt(1, 5));
        boolean beginsAnew = random.nextInt(WATCHES_PER_NEW_BEGINNING) == 0;
        long from = beginsAnew ? FIRST_REVISION : next.getOrDefault(client, FIRST_REVISION);
        return new Attempt(
                "watch",
                null,
                from,
                store -> (client % CLIENTS_PER_WRITER == 2
                                ? watchWithLibrary(store, from, time, pause)
                                : watch(store, from, time, pause))
                        .thenApply(Answer::new));
    }

    private static CompletableFuture<List<List<Object>>> watchWithLibrary(
            Store store, long from, Duration time, Duration pause) {
        var watch = Watch.of(KeyRange.between(Etcd.bytes(FROM), Etcd.bytes(TO))).from(from);
        return store.newClient()
                .map(client -> Rpc.at(store, timer -> LibraryCalls.watch(client, timer, watch, time, pause)))
                .orElseGet(() -> watch(store, from, time, pause));
    }

    private static CompletableFuture<List<List<Object>>> watch(Store store, long from, Duration time, Duration pause) {
        var request = WatchCreateRequest.newBuilder()
                .setKey(Etcd.bytes(FROM))
                .setRangeEnd(Etcd.bytes(TO))
                .setStartRevision(from)
                .setProgressNotify(true)
                .build();
        return store.watch(new Watching(request, time, pause)).thenApply(WatchWorkload::plain);
    }

    /** Converts responses to the answer that {@link WatchChecker} expects. */
    static List<List<Object>> plain(List<WatchResponse> responses) {
        var told = new ArrayList<List<Object>>();
        // An etcd holds events back until it has confirmed their watch, but not the progress of the whole stream. Its
        // clients apply that only to confirmed watches.
        boolean isConfirmed = false;
        for (WatchResponse response : responses) {
            isConfirmed |= response.getCreated();
            for (Event event : response.getEventsList()) {
                long revision = event.getKv().getModRevision();
                String key = Etcd.key(event.getKv());
                told.add(
                        event.getType() == Event.EventType.PUT
                                ? List.of("put", revision, key, Long.valueOf(Etcd.value(event.getKv())))
                                : List.of("delete", revision, key));
            }
            if (response.getCompactRevision() > 0) {
                told.add(List.of("compacted", response.getCompactRevision()));
            } else if (isConfirmed
                    && response.getEventsCount() == 0
                    && !response.getCreated()
                    && !response.getCanceled()) {
                told.add(List.of("progress", response.getHeader().getRevision()));
            }
        }
        return List.copyOf(told);
    }

    @Override
    public void ended(int client, Attempt operation, @Nullable Answer answer) {
        if (operation.value() instanceof Long from && answer != null && answer.value() instanceof List<?> told) {
            next.put(client, WatchChecker.next(from, told));
        }
    }

    /** Each watcher continues until it has seen all acknowledged writes, and a new watcher reads the entire history. */
    @Override
    public List<Attempt> finalReads() {
        var watches = new ArrayList<Attempt>();
        next.forEach((client, from) -> watches.add(watchToTheEnd(from)));
        watches.add(watchToTheEnd(FIRST_REVISION));
        return List.copyOf(watches);
    }

    private Attempt watchToTheEnd(long from) {
        return new Attempt(
                "watch", null, from, store -> toldToTheEnd(store, from).thenApply(Answer::new));
    }

    private CompletableFuture<List<List<Object>>> toldToTheEnd(Store store, long from) {
        return watch(store, from, FINAL_WATCH, Duration.ZERO).thenCompose(told -> {
            long reached = WatchChecker.next(from, told);
            if (reached > written.get()) {
                return CompletableFuture.completedFuture(told);
            }
            if (reached == from) {
                throw new NotDoneException("the server sent no events from revision " + from + " on, but writes up to "
                        + written.get() + " were acknowledged");
            }
            return toldToTheEnd(store, reached)
                    .thenApply(
                            more -> Stream.concat(told.stream(), more.stream()).toList());
        });
    }

    @Override
    public Checker checker() {
        return new WatchChecker();
    }
}
