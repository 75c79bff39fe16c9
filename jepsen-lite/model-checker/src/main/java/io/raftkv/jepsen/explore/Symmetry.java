package io.raftkv.jepsen.explore;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The ids of the servers, and all ways to exchange them. Servers have no other difference, so two states that become
 * equal in this way lead to the same, and only one of them needs to be visited.
 */
final class Symmetry {

    /** Far from terms, indexes and times, so that a number in the core shows that it is an id. */
    private static final long FIRST_ID = 1_000_001;

    private final int servers;

    /** For each renaming the new position of each server. The first renaming changes nothing. */
    private final List<int[]> positions = new ArrayList<>();

    Symmetry(int servers) {
        this.servers = servers;
        addAll(new int[servers], 0);
    }

    private void addAll(int[] begun, int length) {
        if (length == servers) {
            positions.add(begun.clone());
            return;
        }
        for (int next = 0; next < servers; next++) {
            int candidate = next;
            if (IntStream.range(0, length).noneMatch(i -> begun[i] == candidate)) {
                begun[length] = next;
                addAll(begun, length + 1);
            }
        }
    }

    int count() {
        return positions.size();
    }

    /** The ids of all servers. */
    List<Long> ids() {
        return IntStream.range(0, servers).mapToObj(this::id).toList();
    }

    long id(int position) {
        return FIRST_ID + position;
    }

    int position(long id) {
        return (int) (id - FIRST_ID);
    }

    boolean isId(long number) {
        return number >= FIRST_ID && number < FIRST_ID + servers;
    }

    int newPosition(int renaming, int position) {
        return positions.get(renaming)[position];
    }

    long newId(int renaming, long id) {
        return id(newPosition(renaming, position(id)));
    }

    /** A text about these servers with the ids 1, 2 and so on. */
    String inShort(String text) {
        return text.replaceAll("\\b" + FIRST_ID / 10 + "(\\d)\\b", "$1");
    }
}
