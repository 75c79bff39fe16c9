package io.raftkv.server.kv;

import io.raftkv.server.mvcc.Compaction;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The maximum size of this member's store. This member refuses a request that might exceed it, and raises the alarm
 * NOSPACE, which makes all members refuse such requests until an operator clears it. {@link Proposals} asks
 * {@link #admits} before it proposes a request.
 *
 * <p>Asking the store for its size for each request would be slow. So this class adds the sizes of the requests to the
 * last measured size, and measures again only when the sum reaches the quota. Safe for use by any thread.
 */
public final class SpaceQuota {
    /** No limit. */
    public static final SpaceQuota NONE = new SpaceQuota(0, () -> 0, null);

    private final LongSupplier size;
    private final @Nullable Compaction compaction;
    private final AtomicLong estimate;
    private volatile long bytes;
    private volatile CompletableFuture<?> reclaiming = CompletableFuture.completedFuture(null);
    private volatile Supplier<CompletableFuture<?>> alarm = () -> CompletableFuture.completedFuture(null);

    /**
     * A quota.
     *
     * @param bytes the maximum size; 0 or negative for no limit
     * @param size measures the current size of the store
     * @param compaction if given, the versions that it has freed do not count. Near the quota, their space is reclaimed
     */
    public SpaceQuota(long bytes, LongSupplier size, @Nullable Compaction compaction) {
        this.compaction = compaction;
        this.bytes = Math.max(0, bytes);
        this.size = size;
        this.estimate = new AtomicLong(bytes); // measured at the first request
    }

    /** The maximum size in bytes; 0 if there is none. */
    public long bytes() {
        return bytes;
    }

    /** Changes the maximum size; 0 or negative for no limit. An active alarm stays active. */
    public void resize(long newBytes) {
        bytes = Math.max(0, newBytes);
        estimate.set(bytes); // measured at the next request
    }

    /**
     * Sets how the alarm is raised. The result completes when this member knows that it is active.
     *
     * @param newAlarm called for each refused request, so it must not raise an active alarm again
     */
    public void onExceeded(Supplier<CompletableFuture<?>> newAlarm) {
        alarm = newAlarm;
    }

    /** Measures the store, and returns whether its size has reached the quota. */
    public boolean isExceeded() {
        long max = bytes;
        return max > 0 && measure() >= max;
    }

    /** Whether the store can accept a request that needs this much space. */
    boolean admits(long needed) {
        long max = bytes;
        return max == 0 || needed == 0 || mayFit(estimate.addAndGet(needed), max) || measure() + needed < max;
    }

    /**
     * Whether the estimate is below the quota. A negative estimate has overflowed, which happens if the quota is near
     * {@link Long#MAX_VALUE}.
     */
    private static boolean mayFit(long estimated, long max) {
        return estimated >= 0 && estimated < max;
    }

    /** Refuses a request that is not admitted: raises the alarm, and then fails with {@link KvError#NO_SPACE}. */
    <T> CompletableFuture<T> refuse() {
        return alarm.get()
                .handle((raised, failure) -> new KvException(KvError.NO_SPACE))
                .thenCompose(CompletableFuture::failedFuture);
    }

    private long measure() {
        long freed = compaction == null ? 0 : compaction.reclaimableBytes();
        long stored = size.getAsLong();
        // Reclaiming rewrites the whole store, so do it only if it frees much space, or if the quota is reached.
        boolean isWorthIt = stored >= bytes || (stored >= bytes / 4 * 3 && freed >= stored / 8);
        if (compaction != null && freed > 0 && isWorthIt && reclaiming.isDone()) {
            reclaiming = compaction.reclaim();
        }
        long measured = Math.max(0, stored - freed);
        estimate.set(measured);
        return measured;
    }
}
