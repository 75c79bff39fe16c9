package io.raftkv.jepsen.checker.search;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Numbers states, with the same number for equal ones, so that configurations consist of numbers only. A hash table
 * with open addressing, at most half full.
 */
public final class States<S> {
    private @Nullable Object[] states = new Object[16];
    private int[] hashes = new int[16];
    private int[] table = new int[32];
    private int size;

    public States() {
        Arrays.fill(table, -1);
    }

    public int size() {
        return size;
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // below size there is a state of this type
    public S get(int number) {
        return (S) states[number];
    }

    public int numberOf(S state) {
        int hash = spread(state.hashCode());
        int at = hash & (table.length - 1);
        while (table[at] >= 0) {
            int number = table[at];
            if (hashes[number] == hash && state.equals(states[number])) {
                return number;
            }
            at = (at + 1) & (table.length - 1);
        }
        if (size == states.length) {
            grow();
            return numberOf(state);
        }
        table[at] = size;
        hashes[size] = hash;
        states[size] = state;
        return size++;
    }

    /** Whether a state has another hash code than when it was numbered, so that it is not immutable. */
    public boolean haveChanged() {
        return IntStream.range(0, size).anyMatch(number -> spread(get(number).hashCode()) != hashes[number]);
    }

    private void grow() {
        states = Arrays.copyOf(states, 2 * size);
        hashes = Arrays.copyOf(hashes, 2 * size);
        table = new int[4 * size];
        Arrays.fill(table, -1);
        for (int number = 0; number < size; number++) {
            int at = hashes[number] & (table.length - 1);
            while (table[at] >= 0) {
                at = (at + 1) & (table.length - 1);
            }
            table[at] = number;
        }
    }

    private static int spread(int hash) {
        int mixed = hash * 0x9E3779B9;
        return mixed ^ (mixed >>> 15);
    }
}
