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

    /** Added if the clock is behind the revision. */
    private static final long FALLBACK_BUMP = 1_000_000_000;

    private RevisionFloor() {}

    /** The floor at a time; at least 1. */
    public static long at(Instant time) {
        return Math.max(1, ChronoUnit.MICROS.between(EPOCH, time) / MICROS_PER_REVISION);
    }

    /**
     * The revision to which a restore at this time raises a store.
     *
     * @param bump what the user has asked to add. It counts only if it exceeds the floor, or the clock is behind: otherwise the
     *     result would be above the floor for hours, and a second restore in that time would take the revision back
     */
    public static long above(long revision, long bump, Instant time) {
        long floor = at(time);
        if (revision >= MIN_MICROSECONDS) { // must go on counting microseconds, or it could fall
            floor = ChronoUnit.MICROS.between(Instant.EPOCH, time);
        }
        return revision < floor && bump <= floor ? floor : revision + Math.max(bump, FALLBACK_BUMP);
    }
}
