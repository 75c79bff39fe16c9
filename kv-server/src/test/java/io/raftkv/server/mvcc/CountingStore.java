package io.raftkv.server.mvcc;

import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.util.Set;

/** A store in memory that counts the moves of its cursors, which determine the cost of reads. */
final class CountingStore {
    private static final Set<String> MOVES = Set.of("seek", "seekBackward", "next", "previous");

    private long moves;
    final MemoryStore memory = new MemoryStore();
    final OrderedStore store = InterceptedStore.before(memory, method -> moves += MOVES.contains(method) ? 1 : 0);

    /** The number of moves since the last call. */
    long takeMoves() {
        long taken = moves;
        moves = 0;
        return taken;
    }
}
