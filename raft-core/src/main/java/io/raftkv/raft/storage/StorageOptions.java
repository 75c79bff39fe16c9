package io.raftkv.raft.storage;

import io.raftkv.raft.internal.storage.FreeSpace;

/**
 * How the log is divided into files, and how much disk space is kept free.
 *
 * @param segmentBytes size limit for one segment; a larger entry gets its own segment
 * @param preallocationStepBytes with small batches, a segment grows in steps of this size, filled with zeros; 1 turns
 *     this off
 * @param reserveBytes the log should not grow if less than this would remain free on the disk, see {@link FreeSpace}; 0
 *     for no reserve
 */
public record StorageOptions(long segmentBytes, long preallocationStepBytes, long reserveBytes) {
    private static final long MIN_SEGMENT_BYTES = 256;
    private static final long MAX_SEGMENT_BYTES = 1L << 30;
    private static final long MAX_RESERVE_BYTES = 1L << 40;
    private static final long DEFAULT_RESERVE_BYTES = 64L << 20;

    /** Segments of 16 MiB that grow by 256 KiB, so that no batch waits long for either, and a reserve of 64 MiB. */
    public static final StorageOptions DEFAULTS = new StorageOptions(16L << 20, 256L << 10, DEFAULT_RESERVE_BYTES);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if a value is out of range, with the valid range
     */
    public StorageOptions {
        requireWithin("segmentBytes", segmentBytes, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES);
        requireWithin("preallocationStepBytes", preallocationStepBytes, 1, MAX_SEGMENT_BYTES);
        requireWithin("reserveBytes", reserveBytes, 0, MAX_RESERVE_BYTES);
    }

    /** Uses the default reserve. */
    public StorageOptions(long segmentBytes, long preallocationStepBytes) {
        this(segmentBytes, preallocationStepBytes, DEFAULT_RESERVE_BYTES);
    }

    private static void requireWithin(String name, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " must be between " + min + " and " + max + " bytes, not " + value);
        }
    }
}
