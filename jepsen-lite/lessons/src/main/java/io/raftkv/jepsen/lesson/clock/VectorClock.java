package io.raftkv.jepsen.lesson.clock;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How many events of each process an event knows of, including itself. Unlike a single number, this shows whether two
 * events are concurrent, which means that neither knew of the other.
 *
 * @param events by name of the process; a process without events is absent
 */
public record VectorClock(SortedMap<String, Integer> events) {

    /** The relation of two events. */
    public enum Order {
        /** The first event may have caused the second. */
        BEFORE,
        /** The second event may have caused the first. */
        AFTER,
        /** They are the same event. */
        SAME,
        /** Neither knew of the other. */
        CONCURRENT
    }

    /** Knows of no event. */
    public static final VectorClock ZERO = new VectorClock(Collections.emptySortedMap());

    /** Keeps a copy of the map. */
    public VectorClock {
        events = Collections.unmodifiableSortedMap(new TreeMap<>(events));
    }

    /** The clock of the next event of this process. */
    public VectorClock tick(String process) {
        var next = new TreeMap<>(events);
        next.merge(process, 1, Integer::sum);
        return new VectorClock(next);
    }

    /** Knows of everything that either clock knows of. */
    public VectorClock merge(VectorClock other) {
        var both = new TreeMap<>(events);
        other.events.forEach((process, count) -> both.merge(process, count, Math::max));
        return new VectorClock(both);
    }

    /** The relation of the event with this clock to the event with another clock. */
    public Order compare(VectorClock other) {
        if (equals(other)) {
            return Order.SAME;
        }
        VectorClock both = merge(other);
        return both.equals(other) ? Order.BEFORE : both.equals(this) ? Order.AFTER : Order.CONCURRENT;
    }

    @Override
    public String toString() {
        return events.toString();
    }
}
