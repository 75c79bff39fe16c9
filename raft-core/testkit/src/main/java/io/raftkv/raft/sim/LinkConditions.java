package io.raftkv.raft.sim;

import static io.raftkv.raft.core.Invariants.require;

import java.time.Duration;

/**
 * The quality of a link. Each message has its own random delay, so messages can overtake each other unless both limits
 * are equal.
 *
 * @param minDelay shortest delay, not negative
 * @param maxDelay longest delay, not below {@code minDelay}
 * @param lossPercent percentage of lost messages, 0 to 100
 * @param duplicatePercent percentage of messages that arrive twice, 0 to 100
 * @param bytesPerSecond bandwidth, at least 1. A message that would have to wait for more than one second is dropped
 */
public record LinkConditions(
        Duration minDelay, Duration maxDelay, int lossPercent, int duplicatePercent, long bytesPerSecond) {

    /** The value of {@link #bytesPerSecond} for unlimited bandwidth. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    /** A good local network: 0.1 to 0.5 ms, no losses, unlimited bandwidth. */
    public static final LinkConditions GOOD =
            new LinkConditions(Duration.ofNanos(100_000), Duration.ofNanos(500_000), 0, 0, UNLIMITED);

    /**
     * Checks all values.
     *
     * @throws IllegalArgumentException with the name, the value and the valid range
     */
    public LinkConditions {
        require(!minDelay.isNegative(), "minDelay", minDelay, "not negative");
        require(maxDelay.compareTo(minDelay) >= 0, "maxDelay", maxDelay, "at least the minDelay of " + minDelay);
        require(lossPercent >= 0 && lossPercent <= 100, "lossPercent", lossPercent, "from 0 to 100");
        require(
                duplicatePercent >= 0 && duplicatePercent <= 100,
                "duplicatePercent",
                duplicatePercent,
                "from 0 to 100");
        require(bytesPerSecond >= 1, "bytesPerSecond", bytesPerSecond, "at least 1");
    }

    /** These conditions with other delays. */
    public LinkConditions withDelays(Duration min, Duration max) {
        return new LinkConditions(min, max, lossPercent, duplicatePercent, bytesPerSecond);
    }

    /** These conditions with another percentage of lost messages. */
    public LinkConditions withLoss(int percent) {
        return new LinkConditions(minDelay, maxDelay, percent, duplicatePercent, bytesPerSecond);
    }

    /** These conditions with another percentage of duplicated messages. */
    public LinkConditions withDuplicates(int percent) {
        return new LinkConditions(minDelay, maxDelay, lossPercent, percent, bytesPerSecond);
    }

    /** These conditions with another bandwidth. */
    public LinkConditions withBytesPerSecond(long bytes) {
        return new LinkConditions(minDelay, maxDelay, lossPercent, duplicatePercent, bytes);
    }
}
