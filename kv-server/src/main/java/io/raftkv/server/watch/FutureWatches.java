package io.raftkv.server.watch;

import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Cancels watches that begin far beyond the cluster's revision. Their clients have that revision from a history that was given up,
 * after a split brain or a restore, and would miss every change. Used only by the loop of {@link Watches}.
 */
final class FutureWatches {
    /** A watch may wait for so many revisions, as with etcd. The revisions of two recoveries differ by more if they are 20 s apart. */
    static final long MAX_LEAD = 1_000_000;

    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final MvccStore store;
    private final OpenWatches open;
    private final Supplier<CompletableFuture<?>> linearizableRead;
    private final Executor loop;
    private final Set<OpenWatch> suspects = new LinkedHashSet<>();
    private boolean isReading;
    private long readAt = Long.MIN_VALUE;

    FutureWatches(MvccStore store, OpenWatches open, Supplier<CompletableFuture<?>> linearizableRead, Executor loop) {
        this.store = store;
        this.open = open;
        this.linearizableRead = linearizableRead;
        this.loop = loop;
    }

    void add(OpenWatch watch) {
        if (isTooFarAhead(watch)) {
            suspects.add(watch);
        }
    }

    void remove(OpenWatch watch) {
        suspects.remove(watch);
    }

    /** Rules out that this member merely lags, and then cancels the watches. Returns when to call it again. */
    long check(long now) {
        if (suspects.isEmpty() || isReading) {
            return Long.MAX_VALUE;
        }
        if (now >= readAt) {
            readAt = now + RETRY_NANOS;
            isReading = true;
            var beforeRead = List.copyOf(suspects);
            var _ = linearizableRead
                    .get()
                    .whenCompleteAsync(
                            (index, failure) -> {
                                isReading = false;
                                if (failure == null) {
                                    beforeRead.forEach(this::decide);
                                }
                            },
                            loop);
        }
        return readAt;
    }

    /** The response is that of a compaction, because clients then read their keys again. After other errors, they only retry. */
    private void decide(OpenWatch watch) {
        if (suspects.remove(watch) && isTooFarAhead(watch)) {
            open.cancel(
                    watch,
                    WatchResponse.newBuilder()
                            .setCompactRevision(store.state().revision())
                            .setCancelReason(KvError.FUTURE_REVISION.text()
                                    + ", probably from before a restore or a split brain; read the keys again"));
        }
    }

    private boolean isTooFarAhead(OpenWatch watch) {
        return watch.next() - store.state().revision() > MAX_LEAD;
    }
}
