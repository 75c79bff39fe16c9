package io.raftkv.server.localcluster;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A monotonic clock in nanoseconds that stops while the JVM is stopped. A thread adds up real time in short steps. If a
 * step takes longer than the maximum, because a debugger or SIGSTOP held the JVM, only the maximum is added. So
 * followers do not depose their leader and requests do not time out at a breakpoint.
 *
 * <p>If the machine is too busy to wake the thread in time, the clock runs slower than real time, but never faster.
 */
public final class PausableClock implements LongSupplier, AutoCloseable {

    /** How often the clock advances, which is often enough for heartbeats. */
    private static final Duration STEP = Duration.ofMillis(2);

    /** The maximum advance in one step: more than ordinary delays, far less than any election timeout. */
    private static final Duration MAX_STEP = Duration.ofMillis(50);

    private final long maxStepNanos;
    private long lastReal;
    private volatile long now;
    private volatile boolean isPaused;
    private volatile boolean closed;

    PausableClock(long realNow, Duration maxStep) {
        this.lastReal = realNow;
        this.maxStepNanos = maxStep.toNanos();
    }

    /** Starts a clock, which runs until it is closed. */
    public static PausableClock start() {
        var clock = new PausableClock(System.nanoTime(), MAX_STEP);
        Thread.ofPlatform().name("clock").daemon().start(clock::run);
        return clock;
    }

    @Override
    public long getAsLong() {
        return now;
    }

    /** Makes the clock stand still even while the JVM runs, or lets it continue. */
    void setPaused(boolean paused) {
        isPaused = paused;
    }

    /** Advances the clock to {@code realNow}, by the maximum step at most. Called by one thread. */
    void tick(long realNow) {
        long elapsed = isPaused ? 0 : Math.min(realNow - lastReal, maxStepNanos);
        lastReal = realNow;
        long next = now + elapsed;
        now = next;
    }

    private void run() {
        while (!closed) {
            LockSupport.parkNanos(this, STEP.toNanos());
            tick(System.nanoTime());
        }
    }

    /** Stops the clock. */
    @Override
    public void close() {
        closed = true;
    }
}
