package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.run.NodeProgram;
import java.util.List;
import java.util.TreeSet;

/**
 * Chooses keys from a window that moves on, so that no key gets a history that is too long to check. Some reads go back to
 * earlier keys, whose values a fault may have destroyed since.
 */
final class Keys {

    private static final int LOOK_BACK = 20;
    private static final int READS_PER_LOOK_BACK = 4;

    private final int count;
    private final int turnsPerKey;
    private final TreeSet<Long> written = new TreeSet<>();
    private long skipped;

    /** Takes the values that {@code program} leaves open from the other arguments. */
    Keys(NodeProgram program, int usualCount, int usualTurnsPerKey) {
        this.count = program.keyCount() > 0 ? program.keyCount() : usualCount;
        this.turnsPerKey = program.maxWritesPerKey() > 0 ? program.maxWritesPerKey() : usualTurnsPerKey;
    }

    /** Moves the window past all keys that it has had. */
    void retire() {
        skipped += count;
    }

    private long first(NodeWorkload.Turn turn) {
        return skipped + turn.number() / turnsPerKey;
    }

    long toWrite(NodeWorkload.Turn turn) {
        long key = first(turn) + turn.random().nextInt(count);
        written.add(key);
        return key;
    }

    long toRead(NodeWorkload.Turn turn) {
        long first = first(turn);
        return turn.random().nextInt(READS_PER_LOOK_BACK) == 0
                ? turn.random().nextLong(Math.max(0, first - LOOK_BACK), first + 1)
                : first + turn.random().nextInt(count);
    }

    /** The key that has been in use for longest, so that a stale copy most likely lacks one of its writes. */
    long mostWritten(NodeWorkload.Turn turn) {
        return first(turn);
    }

    /** All keys that a client has tried to write, the latest first. */
    List<Long> written() {
        return List.copyOf(written.reversed());
    }

    /** A key that no request has written yet. */
    long fresh() {
        long key = written.isEmpty() ? 0 : written.getLast() + 1;
        written.add(key);
        return key;
    }
}
