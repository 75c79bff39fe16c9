package io.raftkv.jepsen.checker.search;

import java.util.Arrays;

/**
 * The configurations that a search has visited and need not visit again. A configuration consists of a place in the
 * history, a state, and the operations in progress and unknown operations that are already done. If two configurations
 * differ only in the unknown operations, the one that has used fewer of them can do everything that the other can. A
 * superset therefore counts as visited.
 *
 * <p>Chains of entries in one array of longs, so there is no object for each configuration.
 */
public final class VisitedConfigurations {
    private static final int HEADER = 2; // the next in the chain, place and state

    private final int live;
    private final int unknown;
    private final int stride;
    private long[] entries;
    private int[] heads = new int[64];
    private int size;

    /**
     * Creates an empty set for entries with these numbers of longs for operations in progress and for unknown
     * operations.
     */
    public VisitedConfigurations(int live, int unknown) {
        this.live = live;
        this.unknown = unknown;
        this.stride = HEADER + live + unknown;
        this.entries = new long[32 * stride];
        Arrays.fill(heads, -1);
    }

    /** The approximate size of an entry. */
    public long bytesEach() {
        return 8L * stride * 2 + 8;
    }

    /**
     * Adds the configuration in {@code done} from {@code from} on, with the operations in progress first. Returns false
     * if it has been visited.
     */
    public boolean add(int place, int state, long[] done, int from) {
        long key = (long) place << 32 | state;
        int bucket = hash(key, done, from) & (heads.length - 1);
        for (int entry = heads[bucket]; entry >= 0; entry = (int) entries[entry * stride]) {
            if (isVisited(entry * stride, key, done, from)) {
                return false;
            }
        }
        if (size == heads.length) {
            rehash();
            bucket = hash(key, done, from) & (heads.length - 1);
        }
        if ((size + 1) * stride > entries.length) {
            entries = Arrays.copyOf(entries, 2 * entries.length);
        }
        int at = size * stride;
        entries[at] = heads[bucket];
        entries[at + 1] = key;
        System.arraycopy(done, from, entries, at + HEADER, live + unknown);
        heads[bucket] = size++;
        return true;
    }

    /** Whether the array cannot hold another entry. */
    public boolean isFull() {
        return (size + 1L) * stride * 2 > Integer.MAX_VALUE - 16;
    }

    private boolean isVisited(int at, long key, long[] done, int from) {
        if (entries[at + 1] != key) {
            return false;
        }
        for (int i = 0; i < live; i++) {
            if (entries[at + HEADER + i] != done[from + i]) {
                return false;
            }
        }
        for (int i = live; i < live + unknown; i++) {
            if ((entries[at + HEADER + i] & ~done[from + i]) != 0) {
                return false;
            }
        }
        return true;
    }

    private void rehash() {
        heads = new int[2 * heads.length];
        Arrays.fill(heads, -1);
        for (int entry = 0; entry < size; entry++) {
            int at = entry * stride;
            int bucket = hash(entries[at + 1], entries, at + HEADER) & (heads.length - 1);
            entries[at] = heads[bucket];
            heads[bucket] = entry;
        }
    }

    /**
     * Hashes everything except the unknown operations, so that configurations which differ only in these are in one
     * chain.
     */
    private int hash(long key, long[] done, int from) {
        long hash = key * 0x9E3779B97F4A7C15L;
        for (int i = 0; i < live; i++) {
            hash = (hash ^ (hash >>> 29) ^ done[from + i]) * 0xBF58476D1CE4E5B9L;
        }
        return (int) (hash ^ (hash >>> 32));
    }
}
