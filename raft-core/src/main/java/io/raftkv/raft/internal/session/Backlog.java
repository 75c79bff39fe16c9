package io.raftkv.raft.internal.session;

import io.raftkv.raft.node.RaftException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Limits the memory of requests that wait for an answer. One request of any size always fits. Thread-safe. */
public final class Backlog {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 8;

    /** Without a leader nothing leaves the backlog, so a large one would only postpone the refusal. */
    private static final long MAX_BYTES_WITHOUT_LEADER = 32 << 20;

    /** The futures and timers of a request, so that small ones count, too. */
    private static final long OVERHEAD_BYTES = 512;

    private final long maxBytes;
    private final BooleanSupplier hasLeader;
    private final AtomicLong bytes = new AtomicLong();

    /** A backlog of at most an eighth of the heap, and at most 32 MiB while there is no leader. */
    public Backlog(BooleanSupplier hasLeader) {
        this(MAX_BYTES, hasLeader);
    }

    /** The same with another limit in place of the first. */
    public Backlog(long maxBytes, BooleanSupplier hasLeader) {
        this.maxBytes = maxBytes;
        this.hasLeader = hasLeader;
    }

    /** The memory that the waiting requests count for. */
    public long bytes() {
        return bytes.get();
    }

    /** Makes a request, or fails at once with {@code Overloaded}. It counts until it has ended, even if the result is cancelled. */
    public <T> CompletableFuture<T> admit(int payloadBytes, Supplier<CompletableFuture<T>> request) {
        long own = payloadBytes + OVERHEAD_BYTES;
        long others = bytes.getAndAdd(own);
        long all = others + own;
        if (others > 0 && (all > maxBytes || (all > MAX_BYTES_WITHOUT_LEADER && !hasLeader.getAsBoolean()))) {
            bytes.addAndGet(-own);
            return CompletableFuture.failedFuture(new RaftException.Overloaded("requests of " + (others >> 20)
                    + " MiB wait for an answer in this process; send less at a time, and check that a majority runs"));
        }
        try {
            return request.get()
                    .whenComplete((result, failure) -> bytes.addAndGet(-own))
                    .copy();
        } catch (RuntimeException | Error e) {
            bytes.addAndGet(-own);
            throw e;
        }
    }
}
