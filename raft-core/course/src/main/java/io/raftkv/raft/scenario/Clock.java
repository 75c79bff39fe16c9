package io.raftkv.raft.scenario;

import io.raftkv.raft.sim.SimulatedClock;

/** The monotonic clock of one server. It shows the simulated time, unless the script changes its rate. */
public final class Clock {

    private final SimulatedClock clock;

    Clock(SimulatedClock clock) {
        this.clock = clock;
    }

    /** The current reading, in nanoseconds. */
    public long nanoTime() {
        return clock.nanoTime();
    }

    /**
     * Changes the rate from now on.
     *
     * @param newRate clock seconds per simulated second: 1 for a correct clock, 0 for one that has stopped, otherwise
     *     from 0.1 to 11
     */
    public void goAt(double newRate) {
        if (newRate == 0) {
            clock.freeze();
        } else {
            clock.drift(Math.round((newRate - 1) * 1e6));
        }
    }
}
