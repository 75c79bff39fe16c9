package io.raftkv.jepsen.sim.machine;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.server.state.KvResult;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Simulates defragmentation. A store in memory has no files to rewrite, but other parts notice a real defragmentation
 * in two ways: everything applied is durable afterwards, and nothing is applied for a while.
 */
public final class DefragmentedStateMachine extends ObservedStateMachine<KvResult> {

    /** What to start with the next batch; null if nothing. */
    private @Nullable Defragmentation next;

    private final LongSupplier clock;
    private long busyUntil;

    private static final class Defragmentation {
        private final SimulatedDisk disk;
        private final Duration lasts;
        private boolean begun;

        Defragmentation(SimulatedDisk disk, Duration lasts) {
            this.disk = disk;
            this.lasts = lasts;
        }

        void begin() {
            disk.keepBusy(lasts);
            begun = true;
        }
    }

    public DefragmentedStateMachine(StateMachine<KvResult> store, LongSupplier clock) {
        super(store);
        this.clock = clock;
    }

    /** Starts with the next batch. The result says later whether that has happened. */
    public BooleanSupplier defragment(SimulatedDisk disk, Duration lasts) {
        persist();
        var begins = new Defragmentation(disk, lasts);
        next = begins;
        return () -> begins.begun;
    }

    /** Drops a defragmentation that has not begun. */
    public void heal() {
        next = null;
    }

    /** The time on the clock, in nanoseconds, at which the latest defragmentation ends. */
    public long busyUntil() {
        return busyUntil;
    }

    @Override
    protected void beforeApply(List<LogEntry> commands) {
        var begins = next;
        if (begins != null) {
            next = null;
            begins.begin();
            busyUntil = clock.getAsLong() + begins.lasts.toNanos();
        }
    }
}
