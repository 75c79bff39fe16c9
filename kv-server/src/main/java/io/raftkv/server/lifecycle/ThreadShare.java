package io.raftkv.server.lifecycle;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One keyspace's share of a pool of threads. Its tasks wait in its own queue, and it uses only some of the threads at a
 * time, so the tasks of other keyspaces do not wait behind them. Thread-safe.
 */
public final class ThreadShare implements Executor {

    private static final long KEEP_SECONDS = 30;

    private final Executor pool;
    private final int maxRunning;
    private final int maxWaiting;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    /**
     * A share without tasks.
     *
     * @param maxRunning how many threads it may use
     * @param maxWaiting further tasks are rejected
     */
    public ThreadShare(Executor pool, int maxRunning, int maxWaiting) {
        this.pool = pool;
        this.maxRunning = maxRunning;
        this.maxWaiting = maxWaiting;
    }

    /** A pool whose threads exist only while there is work, so it need not be closed. */
    public static Executor pool(String name, int threads) {
        var pool = new ThreadPoolExecutor(
                threads,
                threads,
                KEEP_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name(name + "-", 0).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (running == maxRunning) {
                if (waiting.size() == maxWaiting) {
                    throw new RejectedExecutionException(maxWaiting + " tasks are waiting");
                }
                waiting.add(task);
                return;
            }
            running++;
        }
        begin(task);
    }

    private void begin(Runnable task) {
        pool.execute(() -> {
            try {
                task.run();
            } finally {
                var next = next();
                if (next != null) {
                    begin(next); // behind the tasks of the other keyspaces
                }
            }
        });
    }

    private synchronized @Nullable Runnable next() {
        var next = waiting.poll();
        running -= next == null ? 1 : 0;
        return next;
    }
}
