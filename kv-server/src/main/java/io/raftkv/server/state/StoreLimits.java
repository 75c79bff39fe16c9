package io.raftkv.server.state;

/**
 * How much of a store is kept in memory. These limits change the speed of a store, but none of its answers.
 *
 * @param recordsPerStep how many keys or events a deletion, a compaction or a reader of the history handles at a time, at
 *     least 1
 * @param recentVersionsBytes the size of the cache of recently written or compared keys
 * @param recentEventsBytes the size of the events that are kept for watches
 */
public record StoreLimits(int recordsPerStep, long recentVersionsBytes, long recentEventsBytes) {

    /** Capacity for about 130,000 short keys and 80,000 small puts. */
    public static final StoreLimits DEFAULTS = new StoreLimits(1_000, 32 << 20, 16 << 20);

    /** Checks the number of records. */
    public StoreLimits {
        if (recordsPerStep < 1) {
            throw new IllegalArgumentException("recordsPerStep must be at least 1, not " + recordsPerStep);
        }
    }
}
