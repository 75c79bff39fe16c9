package io.raftkv.raft.sim;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The monotonic clock of one server. It has its own origin and rate, and it can be set, stopped and strobed.
 *
 * <p>It is based on a clock that can be set forward or back. The server reads the highest value that this underlying
 * clock has ever had. So if the clock is set back, the server's time stops until the underlying clock has caught up.
 * Setting it back by an hour stops the time for an hour, unless {@link #goWell} ends this earlier.
 */
public final class SimulatedClock {

    /** The result of {@link #timeOf} if the clock will never show that value at its current rate. */
    static final long NEVER = Long.MAX_VALUE;

    private static final long MILLION = 1_000_000;
    static final long MAX_LOST = 900_000;
    static final long MAX_GAINED = 10 * MILLION;

    private final Simulation simulation;
    private final RandomGenerator random;

    /** The underlying clock: its reading at one moment of virtual time, and its rate in nanoseconds per million. */
    private long anchorTime;

    private long anchorReading;
    private long rate = MILLION;

    /** The highest value that a server may have read before the last change. */
    private long shown;

    /** Incremented by each change of strobing, which ends an earlier strobe. */
    private long strobes;

    private Runnable onChange = () -> {};

    /** A clock with the correct rate and a random origin. */
    SimulatedClock(Simulation simulation, RandomGenerator random) {
        this.simulation = simulation;
        this.random = random;
        beginAnew();
    }

    /** The current reading in nanoseconds; it never decreases. */
    public long nanoTime() {
        return readingAt(simulation.now());
    }

    /** The reading at a moment of virtual time near the present, at the current rate. */
    long readingAt(long time) {
        return Math.max(shown, beneathAt(time));
    }

    private long beneathAt(long time) {
        long elapsed = time - anchorTime;
        return rate == MILLION
                ? anchorReading + elapsed
                : anchorReading + elapsed / MILLION * rate + Math.floorDiv(elapsed % MILLION * rate, MILLION);
    }

    /**
     * The moment of virtual time at which the clock shows {@code reading} at its current rate; the present if it has
     * done so already.
     */
    long timeOf(long reading) {
        if (reading <= nanoTime()) {
            return simulation.now();
        }
        if (rate == 0) {
            return NEVER;
        }
        long missing = reading - anchorReading;
        long elapsed =
                rate == MILLION ? missing : missing / rate * MILLION + Math.ceilDiv(missing % rate * MILLION, rate);
        return anchorTime + elapsed;
    }

    /**
     * Sets a listener that is called when the clock has changed, because results of {@link #timeOf} may have changed
     * too.
     */
    void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Resets the clock for a new process, whose readings are unrelated to earlier ones. Keeps the rate. */
    void beginAnew() {
        anchorTime = simulation.now();
        anchorReading = simulation.firstReading(random);
        shown = anchorReading;
    }

    /**
     * Makes the clock run fast or slow from now on.
     *
     * @param partsPerMillion microseconds gained per second, negative if the clock loses time; from -900 000 to 10 000
     *     000
     */
    public void drift(long partsPerMillion) {
        if (partsPerMillion < -MAX_LOST || partsPerMillion > MAX_GAINED) {
            throw new IllegalArgumentException("a clock cannot drift by " + partsPerMillion
                    + " parts per million: must be from -" + MAX_LOST + " to " + MAX_GAINED);
        }
        change(beneathAt(simulation.now()), MILLION + partsPerMillion);
    }

    /** Sets the clock forward or back. */
    public void jump(Duration by) {
        change(beneathAt(simulation.now()) + by.toNanos(), rate);
    }

    /** Stops the clock until {@link #drift} or {@link #goWell}. */
    public void freeze() {
        change(beneathAt(simulation.now()), 0);
    }

    /**
     * Sets the clock forward and back periodically, until {@link #goWell}.
     *
     * @param by how far
     * @param every how long each state lasts, positive
     */
    public void strobe(Duration by, Duration every) {
        if (!every.isPositive()) {
            throw new IllegalArgumentException("a clock cannot be set every " + every + ": must be positive");
        }
        strobes++;
        strobe(by, every, strobes);
    }

    private void strobe(Duration by, Duration every, long number) {
        if (number == strobes) {
            jump(by);
            simulation.schedule(every.toNanos(), () -> strobe(by.negated(), every, number));
        }
    }

    /** The clock continues from its current reading at the correct rate. */
    public void goWell() {
        strobes++;
        change(nanoTime(), MILLION);
    }

    private void change(long reading, long newRate) {
        shown = nanoTime();
        anchorTime = simulation.now();
        anchorReading = reading;
        rate = newRate;
        onChange.run();
    }
}
