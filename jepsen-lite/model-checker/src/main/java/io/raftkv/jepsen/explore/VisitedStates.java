package io.raftkv.jepsen.explore;

/** The hashes of all states that were visited, with few bytes for each. */
final class VisitedStates {

    private long[] table = new long[1 << 16];
    private int size;

    /** Adds a state. Returns whether it is new. */
    boolean add(long hash) {
        if (size > table.length / 2) {
            grow();
        }
        boolean isNew = insert(hash == 0 ? 1 : hash);
        size += isNew ? 1 : 0;
        return isNew;
    }

    int size() {
        return size;
    }

    private boolean insert(long hash) {
        int slot = (int) hash & (table.length - 1);
        while (table[slot] != 0) {
            if (table[slot] == hash) {
                return false;
            }
            slot = (slot + 1) & (table.length - 1);
        }
        table[slot] = hash;
        return true;
    }

    private void grow() {
        long[] smaller = table;
        table = new long[smaller.length * 2];
        for (long hash : smaller) {
            if (hash != 0) {
                insert(hash);
            }
        }
    }
}
