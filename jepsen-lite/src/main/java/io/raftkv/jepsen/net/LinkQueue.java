package io.raftkv.jepsen.net;

import io.raftkv.raft.sim.LinkConditions;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** Decides when the packets of one direction of a link arrive. Times are in nanoseconds, from 0. For one thread. */
final class LinkQueue {

    /** As a router does, a throttled link drops what it cannot send soon. */
    private static final long MAX_BACKLOG_NANOS = 2_000_000_000L;

    private final RandomGenerator random;
    private long busyUntil;
    private long lastArrival;

    LinkQueue(RandomGenerator random) {
        this.random = random;
    }

    /** The arrivals of a packet: none if it is lost, two if it is duplicated. Packets overtake each other only if delays begin at 0. */
    List<Long> arrivals(long now, int bytes, LinkConditions conditions) {
        if (random.nextInt(100) < conditions.lossPercent() || busyUntil - now > MAX_BACKLOG_NANOS) {
            return List.of();
        }
        busyUntil = Math.max(busyUntil, now) + bytes * 1_000_000_000L / conditions.bytesPerSecond();
        long arrival = busyUntil
                + random.nextLong(
                        conditions.minDelay().toNanos(), conditions.maxDelay().toNanos() + 1);
        lastArrival = conditions.minDelay().isZero() ? arrival : Math.max(arrival, lastArrival + 1);
        return Collections.nCopies(random.nextInt(100) < conditions.duplicatePercent() ? 2 : 1, lastArrival);
    }
}
