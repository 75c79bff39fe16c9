package io.raftkv.raft.storage;

import java.util.Arrays;

/**
 * The file offsets of some of a segment's entries, about one for each 4 KiB, so that any entry can be found by reading
 * at most 4 KiB. The index needs 8 bytes of memory for each 4 KiB of log, or 2 MiB for 1 GiB.
 */
final class SparseIndex {
    private static final int BYTES_BETWEEN_POINTS = 4 << 10;

    private final long firstIndex;
    private int[] entries = new int[16];
    private int[] offsets = new int[16];
    private int size;

    /** An index of a segment whose first entry is {@code firstIndex}. */
    SparseIndex(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    /** Adds the offset of an entry, or ignores it if the last recorded one is near. */
    void note(long index, long offset) {
        if (size > 0 && offset - offsets[size - 1] < BYTES_BETWEEN_POINTS) {
            return;
        }
        if (size == entries.length) {
            entries = Arrays.copyOf(entries, size * 2);
            offsets = Arrays.copyOf(offsets, size * 2);
        }
        entries[size] = Math.toIntExact(index - firstIndex);
        offsets[size] = Math.toIntExact(offset);
        size++;
    }

    /** The offset of the entry at {@code index} or of one shortly before it. There must be such an entry. */
    long offsetAtOrBefore(long index) {
        int point = Arrays.binarySearch(entries, 0, size, Math.toIntExact(index - firstIndex));
        return offsets[point >= 0 ? point : -point - 2];
    }
}
