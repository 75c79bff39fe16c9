package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.process.HarnessException;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * What happens when, in nanoseconds since the start of a run. For one thread.
 *
 * <p>An event always counts as happening at its planned time. While nodes may have timers of their own, it also waits for
 * that time on the real clock. If the machine cannot keep up, the run slows down and never hurries to catch up.
 */
public final class EventQueue {

    private static final long POLL_NANOS = 250_000;
    private static final long MAX_LAG_NANOS = 10_000_000;

    private record Planned(long at, long order, Runnable action) {}

    private final PriorityQueue<Planned> planned =
            new PriorityQueue<>(Comparator.comparingLong(Planned::at).thenComparingLong(Planned::order));

    private long now;
    private long order;

    /** The real time at which the run would have begun if it had never slowed down. */
    private long origin = System.nanoTime();

    private long polledAt = origin;

    private long slip;
    private boolean isExcused;

    /** How many nanoseconds the run has lost against the real clock, because the machine did not keep up. */
    public long slip() {
        return slip;
    }

    /** The time since the last event was spent on purpose, such as for starting a node, and is no {@link #slip}. */
    public void ignorePause() {
        isExcused = true;
    }

    public long now() {
        return now;
    }

    /** Events of the same time happen in the order in which they were planned. */
    public void at(long time, Runnable action) {
        planned.add(new Planned(Math.max(time, now), order++, action));
    }

    public void after(long nanos, Runnable action) {
        at(now + nanos, action);
    }

    /** A condition that holds from so many nanoseconds after now. */
    public BooleanSupplier hasPassed(long nanos) {
        var isOver = new AtomicBoolean();
        after(nanos, () -> isOver.set(true));
        return isOver::get;
    }

    /**
     * Lets events happen until a condition holds, which one of them must bring about.
     *
     * @param isPaced whether events wait for the real clock
     * @param poll listens to the nodes meanwhile, and may plan events
     */
    public void runUntil(BooleanSupplier isDone, BooleanSupplier isPaced, Runnable poll) {
        while (!isDone.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new HarnessException("the run was interrupted");
            }
            if (!isPaced.getAsBoolean() || isDue(poll)) {
                Planned next = planned.remove();
                now = next.at();
                next.action().run();
            }
        }
    }

    /** Waits a little for the next event. Time advances meanwhile, so what a node says by itself gets the right time. */
    private boolean isDue(Runnable poll) {
        long real = System.nanoTime();
        // Keeps the real clock between now and just after the next event.
        long before = origin;
        origin = Math.clamp(origin, real - planned.element().at() - MAX_LAG_NANOS, real - now);
        slip += isExcused ? 0 : Math.max(0, origin - before);
        isExcused = false;
        if (real - polledAt >= POLL_NANOS) {
            polledAt = real;
            now = Math.min(real - origin, planned.element().at());
            poll.run();
        }
        long early = planned.element().at() - (real - origin);
        if (early > 0) {
            LockSupport.parkNanos(Math.min(early, POLL_NANOS));
        }
        return early <= 0;
    }
}
