package io.raftkv.raft.node;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop with its own thread. While that thread sleeps, other threads can run the body themselves, which avoids waking
 * it. Waking costs one atomic write if a wake-up is pending already, and an unpark otherwise.
 */
final class ThreadLoop implements Loop {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadLoop.class);

    /**
     * How long a loop pauses after its body has thrown, which breaks its contract. The loop still continues, because
     * otherwise its work would stop unnoticed.
     */
    private static final long AFTER_FAULT_NANOS = 1_000_000_000;

    /** How many turns another thread takes one after the other before it returns to its own work. */
    private static final int MAX_TURNS = 2;

    private final LoopBody body;
    private final LongSupplier clock;
    private final Thread thread;

    /** Held by the thread that runs the body. */
    private final ReentrantLock turn = new ReentrantLock();

    /** Whether there is new work. The thread that sets this flag starts a turn, unless one is running. */
    private final AtomicBoolean woken = new AtomicBoolean();

    /** The event loop that has promised to run the body, null if none. */
    private final AtomicReference<@Nullable EventExecutor> promisedBy = new AtomicReference<>();

    /** When the thread must run the body again, as of the last turn. */
    private volatile long deadline;

    /** When the thread wakes by itself. Only meaningful while it sleeps. */
    private volatile long sleepsUntil = Long.MIN_VALUE;

    private volatile boolean started;
    private volatile boolean closed;

    ThreadLoop(String name, LoopBody body, LongSupplier clock) {
        this.body = body;
        this.clock = clock;
        this.thread = new Thread(this::runUntilClosed, name);
    }

    @Override
    public void start() {
        started = true;
        thread.start();
    }

    @Override
    public void wake() {
        if (!woken.getAndSet(true)) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void takeTurn() {
        if (woken.getAndSet(true) || !started) {
            return; // the next turn will find the new work
        }
        for (int turns = 0; turns < MAX_TURNS; turns++) {
            if (turn.isHeldByCurrentThread() || !turn.tryLock()) {
                return; // the thread that holds the turn checks for new work afterwards
            }
            try {
                runOnce();
            } finally {
                turn.unlock();
            }
            if (!woken.get()) {
                if (deadline < sleepsUntil) {
                    LockSupport.unpark(thread); // it would sleep too long
                }
                return;
            }
        }
        LockSupport.unpark(thread);
    }

    @Override
    public void takeTurnAfterwards() {
        EventExecutor promised = promisedBy.get();
        if (woken.get() || (promised != null && promised.inEventLoop())) {
            return; // a turn is about to run and will find the new work
        }
        EventExecutor here = ThreadExecutorMap.currentExecutor();
        if (here == null || !promisedBy.compareAndSet(null, here)) {
            wake(); // another event loop may be busy for long before it keeps its promise
            return;
        }
        try {
            here.execute(this::keepPromise);
        } catch (RejectedExecutionException closing) {
            promisedBy.set(null);
            wake();
        }
    }

    private void keepPromise() {
        promisedBy.set(null); // first, because work that arrives from now on needs another turn
        takeTurn();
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

    private void runOnce() {
        woken.set(false);
        if (closed) {
            return;
        }
        long now = clock.getAsLong();
        try {
            deadline = body.run(now);
        } catch (RuntimeException | Error e) {
            deadline = now + AFTER_FAULT_NANOS;
            LOG.error(
                    "a loop failed and will run again in one second; this is a bug, please report it loop={}",
                    thread.getName(),
                    e);
        }
    }

    private void sleep() {
        while (!woken.get() && !closed) {
            long until = deadline;
            sleepsUntil = until;
            if (deadline < until) {
                continue; // another thread took a turn before it could see how long this one sleeps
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
        turn.lock(); // waits until another thread has finished its turn
        try {
            closed = true;
        } finally {
            turn.unlock();
        }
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
