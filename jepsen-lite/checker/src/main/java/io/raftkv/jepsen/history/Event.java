package io.raftkv.jepsen.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One event of a history.
 *
 * @param timeNanos nanoseconds since the start of the run; -1 if the history has no times. Only the order of events
 *     counts
 * @param process the client, which does one operation at a time; {@link #NEMESIS} for faults
 * @param type the phase or the outcome of the operation
 * @param function the operation, such as {@code read}, {@code write} or {@code cas}; for the nemesis the name of the
 *     fault
 * @param key the object of the operation; null if the workload has only one
 * @param value the argument or the answer, as plain data: null, Boolean, Long, String, List, and Map with String keys;
 *     BigInteger beyond 64 bits, and BigDecimal for fractions
 * @param error why the operation failed or is unknown, for people; null if there is nothing to say
 * @param node the server that the client asked; null if the history does not say
 */
public record Event(
        long timeNanos,
        int process,
        EventType type,
        String function,
        @Nullable String key,
        @Nullable Object value,
        @Nullable String error,
        @Nullable String node) {

    /** The process number of events about faults. */
    public static final int NEMESIS = -1;

    /** Checks that type and function are present. */
    public Event {
        Objects.requireNonNull(type, "type");
        Objects.requireNonNull(function, "function");
    }

    /** An event that names no server. */
    public Event(
            long timeNanos,
            int process,
            EventType type,
            String function,
            @Nullable String key,
            @Nullable Object value,
            @Nullable String error) {
        this(timeNanos, process, type, function, key, value, error, null);
    }

    /** The same event at another server, or with null at none. */
    public Event node(@Nullable String other) {
        return new Event(timeNanos, process, type, function, key, value, error, other);
    }

    /** Whether the event is about a fault and not about a client. */
    public boolean isNemesis() {
        return process == NEMESIS;
    }
}
