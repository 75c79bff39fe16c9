package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.jepsen.lesson.crdt.Counter;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Like {@link io.raftkv.jepsen.lesson.crdt.GrowingCounter}, but with a bug.
 *
 * @param additions by name of the replica
 */
public record AddingCounter(SortedMap<String, Long> additions) implements Counter<AddingCounter> {

    /** A counter at 0. */
    public static final AddingCounter ZERO = new AddingCounter(Collections.emptySortedMap());

    @Override
    public AddingCounter increment(String replica) {
        var next = new TreeMap<>(additions);
        next.merge(replica, 1L, Long::sum);
        return new AddingCounter(next);
    }

    @Override
    public AddingCounter merge(AddingCounter other) {
        var both = new TreeMap<>(additions);
        other.additions.forEach((replica, count) -> both.merge(replica, count, Long::sum)); // the mistake
        return new AddingCounter(both);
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
