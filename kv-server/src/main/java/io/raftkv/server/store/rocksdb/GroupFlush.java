package io.raftkv.server.store.rocksdb;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets the stores of one database share flushes, as a group commit does. Flushes are numbered. A write is durable when
 * a flush that began after it has ended, whoever asked for that flush. Safe for use by any thread.
 */
final class GroupFlush {
    private final Runnable flush;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private final AtomicLong wanted = new AtomicLong();
    private final AtomicLong begun = new AtomicLong();
    private volatile long done;
    private boolean running;

    /**
     * Shares the calls of an action.
     *
     * @param flush makes all earlier writes durable
     */
    GroupFlush(Runnable flush) {
        this.flush = flush;
    }

    /** Called after a write. Returns the number of the flush that will make it durable. */
    long afterWrite() {
        long number = begun.get() + 1;
        if (wanted.get() < number) {
            wanted.accumulateAndGet(number, Math::max);
        }
        return number;
    }

    /** The number of the flush that makes all writes so far durable. */
    long wanted() {
        return wanted.get();
    }

    boolean isDone(long number) {
        return done >= number;
    }

    /** Returns when this flush or a later one has succeeded. Runs it, unless another thread does. */
    void await(long number) {
        if (isDone(number) || !begin(number)) {
            return;
        }
        try {
            flush.run();
            done = begun.get();
        } finally {
            end();
        }
    }

    /** Waits for a running flush, and returns whether the caller must run another one. */
    private boolean begin(long number) {
        lock.lock();
        try {
            while (running && !isDone(number)) {
                ended.awaitUninterruptibly();
            }
            if (isDone(number)) {
                return false;
            }
            running = true;
            begun.incrementAndGet();
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void end() {
        lock.lock();
        try {
            running = false;
            ended.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
