package io.raftkv.raft.host;

import java.util.HashSet;
import java.util.Set;
import java.util.function.DoubleSupplier;

/**
 * The times at which the leaders of a host append the proposals that they have held back. They are common times, so the
 * batches of many groups share their wake-ups, packets and fsyncs. Leaders wait for them only if they are many and the
 * processors are busy: if commits are slow because of the network or a disk, waiting would make them slower still.
 * Thread-safe.
 */
final class BatchTimes {

    /** The queues of fewer groups form batches by themselves. */
    private static final int MANY_LEADERS = 8;

    /** The load of the processors from which they count as busy. Below 1, because batching itself relieves them. */
    private static final double BUSY = 0.75;

    private final DoubleSupplier processorLoad;
    private final long phase;
    private final long windowNanos;

    /** The groups that have asked in this window. */
    private final Set<Long> groups = new HashSet<>();

    private long window = Long.MIN_VALUE;
    private boolean wasOverloaded;

    BatchTimes(HostConfig config, DoubleSupplier processorLoad) {
        this.processorLoad = processorLoad;
        this.windowNanos = config.electionTimeout().toNanos();
        // Hosts that share a clock then append at different times.
        this.phase = Math.floorMod(config.self() * 0x9E3779B97F4A7C15L, windowNanos);
    }

    /** See {@link io.raftkv.raft.node.Host#nextBatchTime}. Periods are powers of two, so each is a multiple of the shorter ones. */
    synchronized long next(long group, long now, long maxWaitNanos) {
        long current = Math.floorDiv(now, windowNanos);
        if (current > window) {
            wasOverloaded =
                    current == window + 1 && groups.size() >= MANY_LEADERS && processorLoad.getAsDouble() >= BUSY;
            window = current;
            groups.clear();
        }
        groups.add(group);
        long period = Long.highestOneBit(maxWaitNanos);
        return wasOverloaded ? now + period - Math.floorMod(now + phase, period) : now;
    }
}
