package io.raftkv.raft.internal.node.loop;

import io.raftkv.raft.internal.node.status.Listeners;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The threads that the loops of many nodes share. Loops with the same name share a pool, so those that wait for a disk
 * never delay those that send heartbeats. A thread ends after a while without work, so nothing needs to be closed.
 */
public final class LoopPools {

    /** Threads per pool. At least two, so that one slow loop does not block its pool. */
    private static final int THREADS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private static final long KEEP_SECONDS = 30;

    private final String threadPrefix;
    private final Map<String, Executor> pools = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor timer;

    public LoopPools(String threadPrefix) {
        this.threadPrefix = threadPrefix;
        timer = new ScheduledThreadPoolExecutor(1, threads("timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(KEEP_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    public Loop newLoop(String name, LoopBody body, LongSupplier clock) {
        return new PooledLoop(threadPrefix + name, body, clock, pools.computeIfAbsent(name, this::newPool), timer);
    }

    /** The queue needs no limit, because a loop waits in it at most a few times. */
    private Executor newPool(String name) {
        if (name.equals(Listeners.LOOP)) { // a virtual thread for each turn, because any number of listeners may block
            return Executors.newThreadPerTaskExecutor(
                    Thread.ofVirtual().name(threadPrefix + name).factory());
        }
        var pool = new ThreadPoolExecutor(
                THREADS, THREADS, KEEP_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads(name));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private ThreadFactory threads(String name) {
        return Thread.ofPlatform().name(threadPrefix + name + "-", 1).daemon().factory();
    }
}
