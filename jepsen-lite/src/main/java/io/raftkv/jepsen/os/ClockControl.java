package io.raftkv.jepsen.os;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Sets the clocks of servers. For one thread at a time. */
public interface ClockControl {

    /** The environment variables with which a server must be started; called just before each start. */
    default Map<String, String> environment(ServerLocation server) {
        return Map.of();
    }

    /** Called when the process of a server has just been started, with a correct clock. */
    void started(ServerLocation server);

    /**
     * Makes a clock fast or slow, by the microseconds that it gains in a second; at minus a million it stands still.
     */
    boolean drift(ServerLocation server, long partsPerMillion);

    /** Sets a clock forward or back. */
    boolean jump(ServerLocation server, Duration by);

    /** Makes a clock run at its normal speed again. */
    boolean heal(ServerLocation server);

    /**
     * Describes what a clock really does now, for the report. Empty if the clock is correct, or does exactly what the
     * faults say.
     */
    default String reading(ServerLocation server) {
        return "";
    }

    /** Whether a setting has any effect on these processes of one server. */
    default boolean isObeyedBy(ServerLocation server, List<TestedProcess> processes) {
        return true;
    }

    /** Why clocks cannot be set; empty if they can. */
    String problem();
}
