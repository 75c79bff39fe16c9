package io.raftkv.server.backup.restore;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The revision to which a restore or a recovery raises a store: 50,000 for each second since 2025. No cluster sustains that rate, so
 * the floor is above every revision that a client has seen, even after an earlier raise. It stays below 10^14 until 2088, because
 * clients in Lua round numbers to 14 digits.
 */
public final class RevisionFloor {
    private static final Instant EPOCH = Instant.parse("2025-01-01T00:00:00Z");
    private static final long MICROS_PER_REVISION = 20;

    /** Earlier releases raised revisions to the microseconds since 1970, which are more than this. */
    private static final long MIN_MICROSECONDS = 1_000_000_000_000_000L;

    private RevisionFloor() {}

    /** The floor at a time; at least 1. */
    public static long at(Instant time) {
        return Math.max(1, ChronoUnit.MICROS.between(EPOCH, time) / MICROS_PER_REVISION);
    }

    /** The floor of the same time for data that has this revision. One that counts microseconds keeps doing so, or it could fall. */
    public static long onScaleOf(long revision, long floor) {
        return revision >= MIN_MICROSECONDS && floor > 0 && floor < MIN_MICROSECONDS
                ? ChronoUnit.MICROS.between(Instant.EPOCH, EPOCH) + floor * MICROS_PER_REVISION
                : floor;
    }
}
