package io.raftkv.client.ctl.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.Get;
import io.raftkv.client.Header;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvException;
import io.raftkv.client.Watch;
import io.raftkv.client.WatchEvent;
import io.raftkv.client.WatchEvents;
import io.raftkv.client.ctl.command.LostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Reads the stored versions and deletions of one key. It uses a watch, because reads do not show deletions. */
final class KeyHistory {
    /**
     * How long the watch must be quiet before each request for its progress. While a watch still reads history, current
     * versions of etcd ignore this request, and older ones such as 3.4.23 answer it too early.
     */
    private static final long QUIET_MILLIS = 500;

    private final KvClient client;
    private final ByteString key;
    private final Consumer<WatchEvents> receiver;

    /** The revision of the last event that the receiver has got. */
    private long delivered;

    KeyHistory(KvClient client, ByteString key, Consumer<WatchEvents> receiver) {
        this.client = client;
        this.key = key;
        this.receiver = receiver;
    }

    /**
     * Passes the events to the receiver, oldest first, up to the revision that is current when this method is called.
     *
     * @return the revision of the last compaction, 0 if there was none
     */
    long read() throws InterruptedException {
        var now = client.get(Get.of(key).content(Get.Content.KEYS));
        var current = now.first();
        long last = current == null ? now.header().revision() : current.modRevision();
        long compacted = 0;
        while (true) {
            try {
                if (compacted > 0) {
                    readVersionAt(compacted);
                }
                follow(Math.max(1, compacted), last, current != null, now.header());
                return compacted;
            } catch (HistoryCompactedException e) {
                compacted = e.compactRevision();
            }
        }
    }

    /** A compaction keeps the version that was current at its revision, but a watch does not deliver it. */
    private void readVersionAt(long revision) {
        var kept = client.get(Get.of(key).atRevision(revision));
        var pair = kept.first();
        if (pair != null) {
            deliver(new WatchEvents(kept.header(), List.of(new WatchEvent(WatchEvent.Type.PUT, pair, null))), revision);
        }
    }

    /**
     * Delivers the events from {@code first} to {@code last}.
     *
     * @param exists whether there is an event at {@code last}; otherwise only a progress report shows the end
     * @param start the header of the read that found {@code last}
     */
    private void follow(long first, long last, boolean exists, Header start) throws InterruptedException {
        try (var watcher = client.watch(Watch.of(key).from(first))) {
            var next = watcher.nextAsync();
            var progress = new CompletableFuture<Long>();
            while (delivered < last) {
                boolean hasAnswer = await(CompletableFuture.anyOf(next, progress));
                // Read first, because the events before a report arrive before it.
                long reported = progress.state() == Future.State.SUCCESS ? progress.resultNow() : 0;
                if (next.isDone()) {
                    await(next);
                    deliver(next.resultNow(), last);
                    next = watcher.nextAsync();
                } else if (reported >= last) {
                    return;
                } else if (hasAnswer) {
                    // The report is from a member that lags.
                    progress = new CompletableFuture<>();
                } else {
                    requireSameCluster(start);
                    progress = exists ? progress : watcher.progressAsync();
                }
            }
        }
    }

    /** Fails if the cluster is gone or was restored, because the watch would wait for its events without a limit. */
    private void requireSameCluster(Header start) {
        var now = client.get(Get.of(key).content(Get.Content.COUNT)).header();
        if (now.clusterId() != start.clusterId() || now.revision() < start.revision()) {
            throw new LostException("the cluster or keyspace was restored from a backup or replaced, so the output is"
                    + " incomplete; run the command again");
        }
    }

    private void deliver(WatchEvents all, long last) {
        var fresh = all.events().stream()
                .filter(event ->
                        event.pair().modRevision() > delivered && event.pair().modRevision() <= last)
                .toList();
        if (!fresh.isEmpty()) {
            receiver.accept(new WatchEvents(all.header(), fresh));
        }
        delivered = Math.max(delivered, all.events().getLast().pair().modRevision());
    }

    /** Whether the future completes soon. Throws its failure. */
    private static boolean await(CompletableFuture<?> future) throws InterruptedException {
        try {
            future.get(QUIET_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KvException known ? known : new IllegalStateException(e);
        }
    }
}
