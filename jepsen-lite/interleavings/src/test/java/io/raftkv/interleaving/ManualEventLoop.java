package io.raftkv.interleaving;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import io.netty.util.concurrent.Ticker;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** An event loop whose tasks run when a thread calls {@link #runDue}. Its clock stands still, so delayed tasks never run. */
public final class ManualEventLoop extends DefaultEventLoop {

    private static final Ticker STOPPED = Ticker.newMockTicker();

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private Thread runner;

    /** Runs the queued tasks, unless another thread is running them. */
    public void runDue() {
        for (var task = claimAtomically(); task != null; task = claimAtomically()) {
            ThreadExecutorMap.apply(task, this).run();
        }
    }

    private Runnable claimAtomically() {
        if (runner != null && !inEventLoop()) {
            return null;
        }
        runner = tasks.isEmpty() ? null : Thread.currentThread();
        return tasks.poll();
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return thread == runner;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        if (delay <= 0) {
            execute(task);
        }
        return Stubs.proxy(ScheduledFuture.class, (future, method, arguments) -> {
            assertThat(method.getName()).isEqualTo("cancel");
            return tasks.remove(task);
        });
    }

    @Override
    public Ticker ticker() {
        return STOPPED;
    }
}
