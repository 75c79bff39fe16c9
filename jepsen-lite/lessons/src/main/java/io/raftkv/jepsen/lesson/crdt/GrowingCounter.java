package io.raftkv.jepsen.lesson.crdt;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A counter that can only grow (G-counter). Each replica counts its own additions, and the value is their sum. Of two
 * numbers of the same replica, the greater one is the newer one.
 *
 * @param additions by name of the replica
 */
public record GrowingCounter(SortedMap<String, Long> additions) implements Counter<GrowingCounter> {

    /** A counter at 0. */
    public static final GrowingCounter ZERO = new GrowingCounter(Collections.emptySortedMap());

    /** Keeps a copy of the map. */
    public GrowingCounter {
        additions = Collections.unmodifiableSortedMap(new TreeMap<>(additions));
    }

    @Override
    public GrowingCounter increment(String replica) {
        var next = new TreeMap<>(additions);
        next.merge(replica, 1L, Long::sum);
        return new GrowingCounter(next);
    }

    @Override
    public GrowingCounter merge(GrowingCounter other) {
        var both = new TreeMap<>(additions);
        other.additions.forEach((replica, count) -> both.merge(replica, count, Math::max));
        return new GrowingCounter(both);
    }

    @Override
    public long value() {
        return additions.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public String toString() {
        return additions.toString();
    }
}
