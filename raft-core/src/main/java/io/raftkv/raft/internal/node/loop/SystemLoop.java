package io.raftkv.raft.internal.node.loop;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A loop on real threads, which take turns to run its body. While the loop sleeps, a thread that brings work can run
 * the body itself, which avoids waking another one. Subclasses decide which thread runs it otherwise.
 */
public abstract sealed class SystemLoop implements Loop permits ThreadLoop, PooledLoop {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.SystemLoop");

    /**
     * How long a loop pauses after its body has thrown, which breaks its contract. The loop still continues, because
     * otherwise its work would stop unnoticed.
     */
    private static final long AFTER_FAULT_NANOS = 1_000_000_000;

    /** How many consecutive turns a caller of {@link #takeTurn} runs at most before it returns to its own work. */
    private static final int MAX_TURNS = 2;

    final String name;
    private final LoopBody body;
    final LongSupplier clock;

    /** Held by the thread that runs the body. */
    final ReentrantLock turn = new ReentrantLock();

    /** Whether there is new work. The thread that sets this flag starts a turn, unless one is running. */
    final AtomicBoolean woken = new AtomicBoolean();

    /** The Netty event loop that has queued a task to run the body; null if there is none. */
    private final AtomicReference<@Nullable EventExecutor> promisedBy = new AtomicReference<>();

    /** When the body must run again, as of the last turn. */
    volatile long deadline;

    /** The thread that runs the body, if any, and the number of its turn. Only the holder of the turn writes them. */
    volatile @Nullable Thread runner;

    volatile long turns;

    volatile boolean started;
    volatile boolean closed;

    SystemLoop(String name, LoopBody body, LongSupplier clock) {
        this.name = name;
        this.body = body;
        this.clock = clock;
    }

    /** Makes another thread take a turn soon. */
    abstract void callThread();

    /** Makes sure that the body runs at the {@link #deadline}, which a turn has just set. */
    abstract void followDeadline();

    @Override
    public final void wake() {
        if (!woken.getAndSet(true)) {
            callThread();
        }
    }

    @Override
    public final void takeTurn() {
        if (!woken.getAndSet(true)) { // otherwise the next turn will find the new work
            takeTurns(MAX_TURNS);
        }
    }

    /** Runs the body on this thread while there is work, at most {@code maxTurns} times. Never waits for another thread. */
    final void takeTurns(int maxTurns) {
        if (!started) {
            return;
        }
        for (int turns = 0; turns < maxTurns; turns++) {
            if (turn.isHeldByCurrentThread() || !turn.tryLock()) {
                return; // the thread that holds the turn checks for new work afterwards
            }
            try {
                runOnce();
            } finally {
                turn.unlock();
            }
            if (!woken.get()) {
                followDeadline();
                return;
            }
        }
        callThread();
    }

    @Override
    public final void takeTurnAfterwards() {
        EventExecutor promised = promisedBy.get();
        if (woken.get() || (promised != null && promised.inEventLoop())) {
            return; // a turn is about to run and will find the new work
        }
        EventExecutor here = ThreadExecutorMap.currentExecutor();
        if (here == null || !promisedBy.compareAndSet(null, here)) {
            wake(); // do not rely on another event loop's queued task, which may be delayed for long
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

    /**
     * Runs the body. The caller must hold the turn. The body may call the application's code, so an interrupt that it leaves ends
     * with the turn. The thread may be a borrowed one, and keeps an interrupt that it had before.
     */
    @SuppressWarnings("NonAtomicVolatileUpdate") // the turn is a lock
    final void runOnce() {
        woken.set(false);
        if (closed) {
            return;
        }
        long now = clock.getAsLong();
        turns = turns + 1;
        runner = Thread.currentThread();
        boolean wasInterrupted = Thread.interrupted();
        try {
            deadline = body.run(now);
        } catch (Throwable e) {
            deadline = now + AFTER_FAULT_NANOS;
            LOG.error(
                    "a loop failed and will run again in one second; this is a bug, please report it loop={}", name, e);
        } finally {
            runner = null;
            var _ = Thread.interrupted();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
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
    }
}
