package io.raftkv.jepsen.sim.machine;

import java.time.Duration;

/**
 * What a connection does to one call of a {@link SimulatedChannel}.
 *
 * @param lifetimeNanos the connection is reset after this time; with 0, it is refused
 * @param responses the connection is reset when the server sends anything after so many responses
 * @param delayNanos how long responses are on their way
 */
public record CallFaults(long lifetimeNanos, long responses, long delayNanos) {
    private static final long UNLIMITED = Long.MAX_VALUE;

    public static final CallFaults GOOD = new CallFaults(UNLIMITED, UNLIMITED, 0);
    public static final CallFaults REFUSED = resetAfterNanos(0);

    /** The server gets the request, and the client hears nothing until it gives up. */
    public static final CallFaults SILENT = delayedBy(Duration.ofHours(1));

    public static CallFaults resetAfterNanos(long nanos) {
        return new CallFaults(nanos, UNLIMITED, 0);
    }

    public static CallFaults resetAfterResponses(int responses) {
        return new CallFaults(UNLIMITED, responses, 0);
    }

    public static CallFaults delayedBy(Duration delay) {
        return new CallFaults(UNLIMITED, UNLIMITED, delay.toNanos());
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
