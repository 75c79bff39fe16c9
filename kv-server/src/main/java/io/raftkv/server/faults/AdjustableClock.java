package io.raftkv.server.faults;

import java.util.function.LongSupplier;

/**
 * A monotonic clock that can be set, stopped, slowed down and sped up. Safe for use by any thread.
 *
 * <p>Internally it follows a clock that can be set back. A reading is the highest value that the internal clock has
 * ever had. So after the clock is set back, its readings stand still until the internal clock reaches the former value.
 */
public final class AdjustableClock implements LongSupplier {

    /** The slowest rate, in microseconds gained per second. */
    public static final long MAX_LOST = -1_000_000;

    /** The fastest rate, in microseconds gained per second. */
    public static final long MAX_GAINED = 10_000_000;

    private static final double MILLION = 1_000_000;

    private final LongSupplier real;
    private long anchorReal;
    private long anchorReading;
    private double rate = 1;
    private long shown;

    /** Follows {@code real}, in nanoseconds, until it is adjusted. */
    public AdjustableClock(LongSupplier real) {
        this.real = real;
        this.anchorReal = real.getAsLong();
        this.anchorReading = anchorReal;
        this.shown = anchorReal;
    }

    @Override
    public synchronized long getAsLong() {
        shown = Math.max(shown, beneath());
        return shown;
    }

    /** Sets the clock forward, or back if {@code nanos} is negative. */
    public synchronized void jump(long nanos) {
        change(beneath() + nanos, rate);
    }

    /**
     * Changes the rate of the clock.
     *
     * @param partsPerMillion microseconds gained per second, from {@link #MAX_LOST} (the clock stands still) to {@link
     *     #MAX_GAINED}
     * @throws IllegalArgumentException if the value is out of this range
     */
    public synchronized void drift(long partsPerMillion) {
        if (partsPerMillion < MAX_LOST || partsPerMillion > MAX_GAINED) {
            throw new IllegalArgumentException("a drift of " + partsPerMillion + " parts per million: must be from "
                    + MAX_LOST + " to " + MAX_GAINED);
        }
        change(beneath(), 1 + partsPerMillion / MILLION);
    }

    /** Continues from the current reading at the normal rate. */
    public synchronized void goWell() {
        change(getAsLong(), 1);
    }

    private void change(long reading, double newRate) {
        shown = getAsLong();
        anchorReal = real.getAsLong();
        anchorReading = reading;
        rate = newRate;
    }

    private long beneath() {
        long elapsed = real.getAsLong() - anchorReal;
        return anchorReading + (rate == 1 ? elapsed : (long) (elapsed * rate));
    }
}
