package io.raftkv.server.lifecycle;

import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler whose loops all take their turns on one loop, at common times. It is for the regular checks of many
 * keyspaces, which are quick and usually find nothing: the machine wakes at most twice a second for all of them
 * together, even if each has leases to count. A turn may come a quarter of a second early or late.
 */
public final class SharedScheduler implements Scheduler, AutoCloseable {

    private static final long TICK_NANOS = Duration.ofMillis(500).toNanos();

    private static final Logger LOG = LoggerFactory.getLogger(SharedScheduler.class);

    private final Scheduler scheduler;
    private final Set<Chore> chores = ConcurrentHashMap.newKeySet();
    private final Loop loop;

    /** Starts the common loop in {@code scheduler}. */
    public SharedScheduler(Scheduler scheduler) {
        this.scheduler = scheduler;
        this.loop = scheduler.newLoop("chores", this::run);
        loop.start();
    }

    private long run(long now) {
        long next = LoopBody.WHEN_WOKEN;
        for (var chore : chores) {
            next = Math.min(next, chore.runIfDue(now));
        }
        return next;
    }

    @Override
    public Loop newLoop(String name, LoopBody body) {
        return new Chore(name, body);
    }

    @Override
    public long nanoTime() {
        return scheduler.nanoTime();
    }

    @Override
    public RandomGenerator random() {
        return scheduler.random();
    }

    @Override
    public void close() {
        loop.close();
    }

    private final class Chore implements Loop {
        private final String name;
        private final LoopBody body;
        private final AtomicBoolean isWoken = new AtomicBoolean();
        private long dueAt = LoopBody.WHEN_WOKEN;
        private boolean isClosed;

        Chore(String name, LoopBody body) {
            this.name = name;
            this.body = body;
        }

        /** Returns when it is due next. */
        synchronized long runIfDue(long now) {
            if (!isClosed && (isWoken.getAndSet(false) || now >= dueAt)) {
                try {
                    dueAt = aligned(body.run(now), now);
                } catch (RuntimeException e) { // must not stop the checks of other keyspaces
                    LOG.warn("a regular check failed, will try again check={}", name, e);
                    dueAt = aligned(now + 2 * TICK_NANOS, now);
                }
            }
            return isClosed ? LoopBody.WHEN_WOKEN : dueAt;
        }

        /** The nearest tick, unless the time is too close for one. */
        private static long aligned(long time, long now) {
            return time == LoopBody.WHEN_WOKEN || time - now < TICK_NANOS
                    ? time
                    : Math.floorDiv(time + TICK_NANOS / 2, TICK_NANOS) * TICK_NANOS;
        }

        @Override
        public void start() {
            chores.add(this);
            wake();
        }

        @Override
        public void wake() {
            isWoken.set(true);
            loop.wake();
        }

        @Override
        public synchronized void close() {
            isClosed = true;
            chores.remove(this);
        }
    }
}
