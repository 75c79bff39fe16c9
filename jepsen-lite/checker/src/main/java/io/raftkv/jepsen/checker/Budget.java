package io.raftkv.jepsen.checker;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The time and memory left for the searches of one history, and the earliest failure that any of them has found.
 * Threads share it.
 */
final class Budget {
    private final Limits limits;
    private final long deadline;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong earliestFailure = new AtomicLong(Long.MAX_VALUE);
    private volatile @Nullable String exhausted;

    Budget(Limits limits) {
        this.limits = limits;
        this.deadline = System.nanoTime() + limits.time().toNanos();
    }

    /** Checks the clock. Returns the reason why the search must end, or null if it may continue. */
    @Nullable
    String exhausted() {
        if (exhausted == null && System.nanoTime() - deadline > 0) {
            exhausted = "out of time after " + limits.time().toMillis() + " ms";
        }
        return exhausted;
    }

    long maxBytes() {
        return limits.maxBytes();
    }

    void cancel() {
        exhausted = "cancelled";
    }

    /** Reserves memory. Returns false if none is left. */
    boolean take(long more) {
        if (bytes.addAndGet(more) <= limits.maxBytes()) {
            return true;
        }
        if (exhausted == null) {
            exhausted = "out of memory: more than " + limits.maxBytes() + " bytes of states";
        }
        return false;
    }

    void giveBack(long taken) {
        bytes.addAndGet(-taken);
    }

    /** The place in the history of the earliest failure so far. Searches of other keys need not look past it. */
    long earliestFailure() {
        return earliestFailure.get();
    }

    /** Must be called before another history is searched with the same budget. */
    void forgetFailures() {
        earliestFailure.set(Long.MAX_VALUE);
    }

    void failedAt(long event) {
        earliestFailure.accumulateAndGet(event, Math::min);
    }
}
