package io.raftkv.jepsen.sim;

import java.time.Duration;

/**
 * What a connection does to one call of a {@link SimulatedChannel}.
 *
 * @param lifetimeNanos the connection is reset after this time; with 0, it is refused
 * @param responses the connection is reset when the server sends anything after so many responses
 * @param delayNanos how long responses are on their way
 */
record Fate(long lifetimeNanos, long responses, long delayNanos) {
    private static final long UNLIMITED = Long.MAX_VALUE;

    static final Fate GOOD = new Fate(UNLIMITED, UNLIMITED, 0);
    static final Fate REFUSED = resetAfterNanos(0);

    /** The server gets the request, and the client hears nothing until it gives up. */
    static final Fate SILENT = delayedBy(Duration.ofHours(1));

    static Fate resetAfterNanos(long nanos) {
        return new Fate(nanos, UNLIMITED, 0);
    }

    static Fate resetAfterResponses(int responses) {
        return new Fate(UNLIMITED, responses, 0);
    }

    static Fate delayedBy(Duration delay) {
        return new Fate(UNLIMITED, UNLIMITED, delay.toNanos());
    }

    boolean isResetInTime() {
        return lifetimeNanos != UNLIMITED;
    }

    @Override
    public String toString() {
        if (isResetInTime()) {
            return equals(REFUSED) ? "refused" : "reset after " + lifetimeNanos + " ns";
        } else if (responses != UNLIMITED) {
            return responses == 0 ? "answer lost" : "reset after response " + responses;
        }
        return equals(GOOD) ? "good" : equals(SILENT) ? "silent" : "answer " + delayNanos / 1_000_000 + " ms late";
    }
}
