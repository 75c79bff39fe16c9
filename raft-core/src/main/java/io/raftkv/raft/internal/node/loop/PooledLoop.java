package io.raftkv.raft.internal.node.loop;

import io.raftkv.raft.node.LoopBody;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A loop that borrows a thread for each turn. After a turn it queues behind the other loops of its pool, so a busy loop
 * cannot keep them waiting.
 */
final class PooledLoop extends SystemLoop {

    private final Executor pool;
    private final ScheduledExecutorService timer;

    /** Guarded by this object's lock. */
    private @Nullable Future<?> alarm;

    /**
     * When the alarm rings. It is moved only to an earlier time, because most turns postpone the deadline, and an alarm
     * that rings too early costs less than moving it each time.
     */
    private volatile long alarmAt = LoopBody.WHEN_WOKEN;

    PooledLoop(String name, LoopBody body, LongSupplier clock, Executor pool, ScheduledExecutorService timer) {
        super(name, body, clock);
        this.pool = pool;
        this.timer = timer;
    }

    @Override
    public void start() {
        started = true;
        StallDetector.ALL.watch(this);
        callThread();
    }

    @Override
    void callThread() {
        pool.execute(() -> takeTurns(1));
    }

    @Override
    void followDeadline() {
        long due = deadline;
        if (due < alarmAt) {
            setAlarm(due);
        }
    }

    private synchronized void setAlarm(long due) {
        if (due < alarmAt && !closed) {
            cancelAlarm();
            alarmAt = due;
            long now = clock.getAsLong();
            alarm = timer.schedule(this::ring, due <= now ? 0 : due - now, TimeUnit.NANOSECONDS);
        }
    }

    private synchronized void cancelAlarm() {
        if (alarm != null) {
            alarm.cancel(false);
        }
        alarm = null;
        alarmAt = LoopBody.WHEN_WOKEN;
    }

    private void ring() {
        cancelAlarm();
        if (deadline <= clock.getAsLong()) {
            wake();
        } else {
            followDeadline();
        }
    }

    @Override
    public void close() {
        super.close();
        cancelAlarm();
    }
}
