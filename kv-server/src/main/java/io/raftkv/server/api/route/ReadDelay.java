package io.raftkv.server.api.route;

import io.raftkv.raft.node.RaftNode;
import java.util.function.LongSupplier;

/**
 * Finds out whether a replica is too slow to serve, whatever the cause is. Once a request or a committed entry has waited unusually
 * long, it times linearizable reads of its own. Such a read needs the link to the leader, the log and the store, and can be compared
 * with the same read at another member. A healthy replica makes none, so it can quiesce. Thread-safe.
 */
public final class ReadDelay {
    /** The delay of a replica that is known to complete no read. This saves its clients the time of the first measurement. */
    static final long ENDLESS = Long.MAX_VALUE;

    private final RaftNode<?> node;
    private final LongSupplier clock;

    /** A busy process may need this long for any read. */
    private final long harmlessNanos;

    private boolean isReading;
    private long begun;

    /** How long the last read took, if that was too long; otherwise 0. */
    private volatile long lastNanos;

    /** The {@code clock} has monotonic nanoseconds. */
    public ReadDelay(RaftNode<?> node, LongSupplier clock, long electionTimeoutNanos) {
        this.node = node;
        this.clock = clock;
        this.harmlessNanos = electionTimeoutNanos / 2;
        this.begun = clock.getAsLong();
    }

    /** The nanoseconds that a linearizable read takes at least, if that is too long; otherwise 0. May begin a read. */
    public long nanos() {
        if (!node.diskStall().isZero() || node.status().leader() == 0) {
            return ENDLESS;
        }
        return lastNanos == 0 && node.longestWait().compareTo(node.usualWait()) <= 0 ? 0 : measure();
    }

    private synchronized long measure() {
        long now = clock.getAsLong();
        if (!isReading && now - begun >= node.usualWait().toNanos()) {
            read();
        }
        return Math.max(lastNanos, isReading ? unlessHarmless(now - begun) : 0);
    }

    private synchronized void read() {
        isReading = true;
        begun = clock.getAsLong();
        long term = node.term();
        var _ = node.read().whenComplete((index, failure) -> finish(term, failure == null));
    }

    /** A read that has waited for an election says nothing about this replica, and one that was refused does not acquit it. */
    private synchronized void finish(long term, boolean hasSucceeded) {
        long nanos = node.term() == term ? unlessHarmless(clock.getAsLong() - begun) : 0;
        isReading = false;
        lastNanos = hasSucceeded ? nanos : Math.max(nanos, lastNanos);
        if (hasSucceeded && nanos > 0) {
            read(); // if all members were stalled, an old figure must not be compared with their new ones
        }
    }

    private long unlessHarmless(long nanos) {
        return nanos > Math.max(harmlessNanos, node.usualWait().toNanos()) ? nanos : 0;
    }
}
