package io.raftkv.jepsen.sim.internal;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Blocking code in a simulation. It has a thread, which takes turns with that of the simulation, so a seed still repeats a run. */
final class Coroutine {
    private static final Duration MAX_TURN = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 2;

    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore callersTurn = new Semaphore(0);
    private final Thread thread;
    private volatile boolean hasEnded;

    /** The body begins at the first {@link #resume}. */
    Coroutine(Runnable body) {
        this.thread = Thread.ofPlatform().daemon().name("simulated-job").start(() -> {
            ownTurn.acquireUninterruptibly();
            try {
                body.run();
            } finally {
                hasEnded = true;
                callersTurn.release();
            }
        });
    }

    /** Whether the body has returned, or was abandoned. */
    boolean hasEnded() {
        return hasEnded;
    }

    boolean isCurrent() {
        return thread.equals(Thread.currentThread());
    }

    /**
     * Runs the body until it calls {@link #suspend} or ends.
     *
     * @throws IllegalStateException if it waits in another way; it is then interrupted and abandoned
     */
    void resume() {
        long begin = System.nanoTime();
        ownTurn.release();
        try {
            while (!callersTurn.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (isAsleep() || System.nanoTime() - begin > MAX_TURN.toNanos()) {
                    var stuck = new IllegalStateException(
                            "the leader's job waits in real time or does not end, so the simulation stands still;"
                                    + " let it wait only in leader.sleep, leader.propose and leader.query, and end at an InterruptedException");
                    stuck.setStackTrace(thread.getStackTrace());
                    throw abandon(stuck);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw abandon(new IllegalStateException("interrupted while the leader's job ran", e));
        }
    }

    private IllegalStateException abandon(IllegalStateException reason) {
        hasEnded = true;
        thread.interrupt();
        ownTurn.release();
        return reason;
    }

    private boolean isAsleep() {
        return thread.getState() == Thread.State.TIMED_WAITING
                && Stream.of(thread.getStackTrace())
                        .anyMatch(call -> call.getClassName().equals(Thread.class.getName())
                                && call.getMethodName().equals("sleep"));
    }

    /** Called by the body. Returns at the next {@link #resume}. */
    void suspend() {
        callersTurn.release();
        ownTurn.acquireUninterruptibly();
    }
}
