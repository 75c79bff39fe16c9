package io.raftkv.server.training;

import com.google.protobuf.ByteString;
import io.raftkv.client.Compare;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.Previous;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import io.raftkv.client.Watcher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests of a {@link TrainingRun}. The JVM prepares only the branches that it has seen, so reads have to find
 * their keys, transactions have to write, and watches have to get events.
 */
final class TrainingLoad {

    /** The outcomes that every training load must produce. */
    private enum Outcome {
        PUT,
        KEY_FOUND,
        RANGE_FOUND,
        CREATED,
        UPDATED,
        EVENT
    }

    private static final int LOOPS_PER_CLIENT = 8;

    /** The JVM records a method only if it has compiled it, which takes a few hundred calls. */
    private static final int LONE_REQUESTS = 600;

    private static final int REQUESTS_PER_KEY = 10;
    private static final int CLIENTS_PER_WATCH = 8;
    private static final ByteString SMALL = ByteString.copyFrom(new byte[256]);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[3000]);

    private final long end;
    private final Set<Outcome> missing = ConcurrentHashMap.newKeySet();

    private TrainingLoad(Duration duration) {
        end = System.nanoTime() + duration.toNanos();
        missing.addAll(List.of(Outcome.values()));
    }

    /**
     * Sends requests for the given time, and then until every {@link Outcome} has occurred, however long that takes.
     * Lone requests to the first client's server follow, and end early if they take as long again.
     *
     * @param prefix of all keys; there are no such keys yet
     */
    static void run(List<KvClient> clients, String prefix, Duration duration) {
        var load = new TrainingLoad(duration);
        var watchers = new ArrayList<Watcher>();
        var loops = new ArrayList<CompletableFuture<Void>>();
        for (int i = 0; i < clients.size(); i += CLIENTS_PER_WATCH) {
            var watch = Watch.of(KeyRange.prefix(prefix + i + "/")).previous(Previous.RETURNED);
            watchers.add(clients.get(i).watch(watch));
        }
        watchers.forEach(load::readEvents);
        for (int i = 0; i < clients.size(); i++) {
            for (int j = 0; j < LOOPS_PER_CLIENT; j++) {
                var ended = new CompletableFuture<Void>();
                // Each loop begins with another kind of request, so that the kinds are mixed.
                load.loop(clients.get(i), prefix + i + "/" + j + "/", j, ended);
                loops.add(ended);
            }
        }
        loops.forEach(CompletableFuture::join);
        load.oneAtATime(clients.getFirst(), prefix + "0/lone/", duration);
        watchers.forEach(Watcher::close);
    }

    /**
     * Under load, a few large batches carry all requests. The JVM would then hardly see the code that runs once for each
     * batch, which is most of what a lone request needs.
     *
     * @param limit ends it early on a slow disk, where each write waits for its own fsync
     */
    private void oneAtATime(KvClient client, String prefix, Duration limit) {
        long begin = System.nanoTime();
        for (int number = 0; number < LONE_REQUESTS && System.nanoTime() - begin < limit.toNanos(); number++) {
            request(client, prefix, number).exceptionally(failure -> null).join();
        }
    }

    private void readEvents(Watcher watcher) {
        var _ = watcher.nextAsync().thenRunAsync(() -> {
            missing.remove(Outcome.EVENT);
            readEvents(watcher);
        });
    }

    /** One request after the other, whether they succeed or not. */
    private void loop(KvClient client, String prefix, int number, CompletableFuture<Void> ended) {
        if (System.nanoTime() - end > 0 && missing.isEmpty()) {
            ended.complete(null);
            return;
        }
        var _ = request(client, prefix, number)
                .whenComplete((result, failure) -> loop(client, prefix, number + 1, ended));
    }

    private CompletableFuture<Void> request(KvClient client, String prefix, int number) {
        var key = ByteString.copyFromUtf8(prefix + number / REQUESTS_PER_KEY);
        var get = Get.of(key);
        var put = Put.of(key, number % 7 == 0 ? LARGE : SMALL);
        return switch (number % REQUESTS_PER_KEY) {
            case 0 ->
                client.txnAsync(Txn.when(Compare.modRevisionEquals(key, 0))
                                .then(put)
                                .otherwise(get))
                        .thenAccept(txn -> note(Outcome.CREATED, txn.succeeded()));
            case 1, 7 -> client.getAsync(get).thenAccept(read -> note(Outcome.KEY_FOUND, read.count() > 0));
            case 3 ->
                client.txnAsync(Txn.when(Compare.exists(key)).then(put).otherwise(get))
                        .thenAccept(txn -> note(Outcome.UPDATED, txn.succeeded()));
            case 4 ->
                client.getAsync(get.consistency(Get.Consistency.SERIALIZABLE))
                        .thenAccept(read -> note(Outcome.KEY_FOUND, read.count() > 0));
            case 9 ->
                client.getAsync(Get.of(KeyRange.prefix(prefix)).limit(10))
                        .thenAccept(read -> note(Outcome.RANGE_FOUND, read.count() > 0));
            default -> client.putAsync(put).thenRun(() -> missing.remove(Outcome.PUT));
        };
    }

    private void note(Outcome outcome, boolean hasOccurred) {
        if (hasOccurred) {
            missing.remove(outcome);
        }
    }
}
