package io.raftkv.server.mvcc;

import io.raftkv.server.store.OrderedStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Returns freed space to the disk. This takes a long time, so it happens only on request. */
final class Reclamation {
    private final OrderedStore store;
    private final Runnable onReset;
    private final AtomicLong freedBytes = new AtomicLong();

    /** Completed by the next run; null if none is requested. */
    private @Nullable CompletableFuture<Void> wanted;

    private boolean closed;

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

    /** Performs a requested run, after everything that was to be freed is freed. */
    void run(BooleanSupplier everythingIsFreed) {
        var answer = take(everythingIsFreed);
        if (answer == null) {
            return;
        }
        try {
            boolean isReclaimed;
            try {
                isReclaimed = store.reclaim();
            } finally {
                freedBytes.set(0);
            }
            onReset.run();
            if (isReclaimed) {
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
