package io.raftkv.jepsen.lesson.clock;

import java.util.Comparator;
import java.util.Locale;

/**
 * The time of an event, as one process knows it.
 *
 * @param time milliseconds, or a number of events
 * @param count distinguishes events with the same time
 */
public record Timestamp(long time, int count) implements Comparable<Timestamp> {

    /** Before all events. */
    public static final Timestamp ZERO = new Timestamp(0, 0);

    private static final Comparator<Timestamp> ORDER =
            Comparator.comparingLong(Timestamp::time).thenComparingInt(Timestamp::count);

    /** The later one of two. */
    public static Timestamp latest(Timestamp one, Timestamp other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    @Override
    public int compareTo(Timestamp other) {
        return ORDER.compare(this, other);
    }

    /** A text of fixed length. Texts have the same order as the timestamps. */
    public String sortable() {
        return String.format(Locale.ROOT, "%012d.%04d", time, count);
    }

    /** Parses {@link #sortable}. */
    public static Timestamp parse(String sortable) {
        String[] parts = sortable.split("\\.", 2);
        return new Timestamp(Long.parseLong(parts[0]), Integer.parseInt(parts[1]));
    }

    @Override
    public String toString() {
        return count == 0 ? String.valueOf(time) : time + "+" + count;
    }
}
