package io.raftkv.jepsen.checker;

import java.time.Duration;

/**
 * The limits of a search. When it reaches one, its verdict is unknown.
 *
 * @param time for the whole search, above 0
 * @param maxBytes approximate memory, above 0
 * @param threads that search at the same time, above 0
 */
public record Limits(Duration time, long maxBytes, int threads) {

    /** Checks the ranges. */
    public Limits {
        if (!time.isPositive() || maxBytes <= 0 || threads <= 0) {
            throw new IllegalArgumentException(
                    "limits must be above 0: " + time + ", " + maxBytes + " bytes, " + threads);
        }
    }

    /** One minute, half of this JVM's memory, and all processors. */
    public static Limits usual() {
        Runtime jvm = Runtime.getRuntime();
        return new Limits(Duration.ofMinutes(1), jvm.maxMemory() / 2, jvm.availableProcessors());
    }

    /** The same limits with another time. */
    public Limits time(Duration other) {
        return new Limits(other, maxBytes, threads);
    }

    /** The same limits with another amount of memory. */
    public Limits maxBytes(long other) {
        return new Limits(time, other, threads);
    }
}
