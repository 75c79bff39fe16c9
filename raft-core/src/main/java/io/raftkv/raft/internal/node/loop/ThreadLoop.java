package io.raftkv.raft.internal.node.loop;

import io.raftkv.raft.node.LoopBody;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * A loop with its own thread. Waking it costs one atomic write if a wake-up is pending already, and an unpark
 * otherwise.
 */
public final class ThreadLoop extends SystemLoop {

    private final Thread thread;

    /** When the thread wakes by itself. Only meaningful while it sleeps. */
    private volatile long sleepsUntil = Long.MIN_VALUE;

    public ThreadLoop(String name, LoopBody body, LongSupplier clock) {
        super(name, body, clock);
        this.thread = new Thread(this::runUntilClosed, name);
    }

    @Override
    public void start() {
        started = true;
        StallDetector.ALL.watch(this);
        thread.start();
    }

    @Override
    void callThread() {
        LockSupport.unpark(thread);
    }

    @Override
    void followDeadline() {
        if (deadline < sleepsUntil) {
            LockSupport.unpark(thread); // the loop's thread would sleep past the new deadline
        }
    }

    private void runUntilClosed() {
        while (!closed) {
            turn.lock();
            try {
                runOnce();
            } finally {
                turn.unlock();
            }
            sleep();
        }
    }

    private void sleep() {
        while (!woken.get() && !closed) {
            var _ = Thread.interrupted(); // one that came too late for the application's code would end each park
            long until = deadline;
            sleepsUntil = until;
            if (deadline < until) {
                continue; // another thread set an earlier deadline before it could see the new sleepsUntil
            }
            if (until == LoopBody.WHEN_WOKEN) {
                LockSupport.park(this);
                continue;
            }
            long remaining = until - clock.getAsLong();
            if (remaining <= 0) {
                return;
            }
            LockSupport.parkNanos(this, remaining);
        }
    }

    @Override
    public void close() {
        super.close();
        LockSupport.unpark(thread);
        if (turn.isHeldByCurrentThread() || thread.getState() == Thread.State.NEW) {
            return;
        }
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
