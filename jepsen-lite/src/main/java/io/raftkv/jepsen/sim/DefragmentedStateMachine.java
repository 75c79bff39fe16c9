package io.raftkv.jepsen.sim;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.server.state.KvResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Simulates defragmentation. A store in memory has no files to rewrite, but other parts notice a real defragmentation
 * in two ways: everything applied is durable afterwards, and nothing is applied for a while.
 */
final class DefragmentedStateMachine implements StateMachine<KvResult> {

    private final StateMachine<KvResult> store;

    /** What to start with the next batch; null if nothing. */
    private @Nullable Defragmentation next;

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

    DefragmentedStateMachine(StateMachine<KvResult> store) {
        this.store = store;
    }

    /** Starts with the next batch. The result says later whether that has happened. */
    BooleanSupplier defragment(SimulatedDisk disk, Duration lasts) {
        store.persist();
        var begins = new Defragmentation(disk, lasts);
        next = begins;
        return () -> begins.begun;
    }

    /** Drops a defragmentation that has not begun. */
    void heal() {
        next = null;
    }

    @Override
    public List<KvResult> apply(List<LogEntry> commands) {
        return apply(commands, position -> true);
    }

    @Override
    public List<KvResult> apply(List<LogEntry> commands, IntPredicate isAwaited) {
        var begins = next;
        if (begins != null) {
            next = null;
            begins.begin();
        }
        return store.apply(commands, isAwaited);
    }

    @Override
    public long appliedIndex() {
        return store.appliedIndex();
    }

    @Override
    public boolean mayUseReserve(ByteBuffer command) {
        return store.mayUseReserve(command);
    }

    @Override
    public long durableIndex() {
        return store.durableIndex();
    }

    @Override
    public void persist() {
        store.persist();
    }

    @Override
    public Snapshot snapshot() {
        return store.snapshot();
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return store.receive(manifest);
    }

    @Override
    public void install(long lastIncludedIndex) {
        store.install(lastIncludedIndex);
    }
}
