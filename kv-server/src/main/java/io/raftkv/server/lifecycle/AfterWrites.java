package io.raftkv.server.lifecycle;

import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.Scheduler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs a regular check at its own pace for some time after each write, and otherwise rarely or never. Only the first
 * write after a rest wakes a thread.
 */
public final class AfterWrites implements AutoCloseable {

    private enum State {
        WRITTEN,
        CHECKING,
        RESTING
    }

    private final LoopBody check;
    private final Duration window;
    private final @Nullable Duration atRest;
    private final Loop loop;
    private final AtomicReference<State> state = new AtomicReference<>(State.WRITTEN);
    private long restAt;

    /**
     * Starts the check, as after a write.
     *
     * @param window how long the check goes on after a write
     * @param atRest the pause between checks after that; null if there are none
     */
    public AfterWrites(Scheduler scheduler, String name, LoopBody check, Duration window, @Nullable Duration atRest) {
        this.check = check;
        this.window = window;
        this.atRest = atRest;
        this.loop = scheduler.newLoop(name, this::run);
        loop.start();
    }

    /** Any thread may call it. Usually costs one read of a field. */
    public void written() {
        if (state.get() != State.WRITTEN && state.getAndSet(State.WRITTEN) == State.RESTING) {
            loop.wake();
        }
    }

    private long run(long now) {
        if (state.getAndSet(State.CHECKING) == State.WRITTEN) {
            restAt = now + window.toNanos();
        }
        long next = check.run(now);
        if (now < restAt || !state.compareAndSet(State.CHECKING, State.RESTING)) {
            return next;
        }
        return atRest == null ? LoopBody.WHEN_WOKEN : now + atRest.toNanos();
    }

    @Override
    public void close() {
        loop.close();
    }
}
