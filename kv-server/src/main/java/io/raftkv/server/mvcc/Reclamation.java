package io.raftkv.server.mvcc;

import io.raftkv.server.store.OrderedStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Returns freed space to the disk. This takes a long time, so it happens only on request, or while disk space is scarce. */
final class Reclamation {
    /** Less is not worth a merge. */
    private static final long MIN_BYTES = 1 << 20;

    /** So many tombstones may be written without spare disk space. Those of a small compaction may be what lets a run fit. */
    private static final long MAX_TOMBSTONE_BYTES = 4 << 20;

    /** About the {@link OrderedStore#spareBytes} at which puts are refused. */
    private static final long REFUSING_BYTES = 64L << 20;

    private final OrderedStore store;
    private final Runnable onReset;
    private final AtomicLong freedBytes = new AtomicLong();

    /** Completed by the next run; null if none is requested. */
    private @Nullable CompletableFuture<Void> wanted;

    private boolean closed;

    /** The tombstones that were written since the last successful run. Used by the thread that runs, like the next field. */
    private long tombstoneBytes;

    /** The spare disk space after the last run, if that was too little; otherwise null. */
    private @Nullable Long tooLittleBytes;

    /** @param onReset called when a run has reset {@link #freedBytes} */
    Reclamation(OrderedStore store, Runnable onReset) {
        this.onReset = onReset;
        this.store = store;
    }

    void restartFrom(long recordedBytes) {
        freedBytes.set(recordedBytes);
    }

    void freed(long bytes) {
        freedBytes.addAndGet(bytes);
    }

    /** Freeing a version takes space at first; see {@link #runIfShort}. */
    void wroteTombstones(long bytes) {
        tombstoneBytes += bytes;
    }

    /** Whether a run may become due although nothing more is freed. */
    boolean watchesDisk() {
        return store.spareBytes() != Long.MAX_VALUE && (freedBytes() >= MIN_BYTES || tooLittleBytes != null);
    }

    /** Whether puts would soon be refused for the sake of what is freed, or that is a large part of the store. */
    private boolean isWorthIt() {
        if (!watchesDisk()) {
            return false;
        }
        long spareBytes = store.spareBytes();
        return tooLittleBytes == null
                ? freedBytes() >= Math.min(spareBytes - REFUSING_BYTES, store.sizeInBytes() / 8)
                : spareBytes >= tooLittleBytes + MIN_BYTES;
    }

    /**
     * Makes a run while versions are still being freed, if their tombstones have taken the spare disk space.
     *
     * @return whether more tombstones may be written. If not, a requested run fails
     */
    boolean runIfShort() {
        if (tombstoneBytes < MIN_BYTES
                || store.spareBytes() >= 0
                || (tooLittleBytes != null && tombstoneBytes < MAX_TOMBSTONE_BYTES)) {
            return true;
        }
        if (reclaim() || tombstoneBytes < MAX_TOMBSTONE_BYTES) {
            return true;
        }
        fail(new KvException(KvError.NO_SPACE));
        return false;
    }

    private boolean reclaim() {
        boolean isReclaimed;
        try {
            isReclaimed = store.reclaim();
        } finally {
            freedBytes.set(0);
        }
        tombstoneBytes = isReclaimed ? 0 : tombstoneBytes;
        tooLittleBytes = isReclaimed ? null : store.spareBytes();
        onReset.run();
        return isReclaimed;
    }

    /** What was freed since the last run, whether that has succeeded or not. */
    long freedBytes() {
        return freedBytes.get();
    }

    /**
     * Completes after a run that begins after this call. Fails with {@link KvError#NO_SPACE} if there is too little
     * space for a run.
     */
    synchronized CompletableFuture<Void> request() {
        var answer = wanted;
        if (answer == null) {
            answer = new CompletableFuture<>();
            wanted = answer;
        }
        if (closed) {
            answer.cancel(false);
        }
        return answer;
    }

    /** Performs a run that is requested or worth it, after everything that was to be freed is freed. */
    void run(BooleanSupplier everythingIsFreed) {
        if (isWorthIt() && everythingIsFreed.getAsBoolean()) {
            var _ = request();
        }
        var answer = take(everythingIsFreed);
        if (answer == null) {
            return;
        }
        try {
            if (reclaim()) {
                answer.complete(null);
            } else {
                answer.completeExceptionally(new KvException(KvError.NO_SPACE));
            }
        } catch (RuntimeException | Error e) {
            answer.completeExceptionally(e);
        }
    }

    private synchronized @Nullable CompletableFuture<Void> take(BooleanSupplier everythingIsFreed) {
        if (wanted == null || !everythingIsFreed.getAsBoolean()) {
            return null;
        }
        var answer = wanted;
        wanted = null;
        return answer;
    }

    /** Fails a requested run, because nothing will be freed. */
    void fail(Throwable cause) {
        var answer = take(() -> true);
        if (answer != null) {
            answer.completeExceptionally(cause);
        }
    }

    /** Makes a current run end soon, and cancels a requested one. */
    void close() {
        store.stopReclaiming();
        synchronized (this) {
            closed = true;
            if (wanted != null) {
                wanted.cancel(false);
            }
        }
    }
}
