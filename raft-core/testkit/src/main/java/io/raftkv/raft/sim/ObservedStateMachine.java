package io.raftkv.raft.sim;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Reports each command before the state machine applies it. */
record ObservedStateMachine<R>(StateMachine<R> observed, Consumer<LogEntry> observer) implements StateMachine<R> {

    @Override
    public long appliedIndex() {
        return observed.appliedIndex();
    }

    @Override
    public List<R> apply(List<LogEntry> commands) {
        return apply(commands, position -> true);
    }

    @Override
    public List<R> apply(List<LogEntry> commands, IntPredicate isAwaited) {
        commands.forEach(observer);
        return observed.apply(commands, isAwaited);
    }

    @Override
    public boolean mayUseReserve(ByteBuffer command) {
        return observed.mayUseReserve(command);
    }

    @Override
    public long durableIndex() {
        return observed.durableIndex();
    }

    @Override
    public void persist() {
        observed.persist();
    }

    @Override
    public Snapshot snapshot() {
        return observed.snapshot();
    }

    @Override
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return observed.receive(manifest);
    }

    @Override
    public void install(long lastIncludedIndex) {
        observed.install(lastIncludedIndex);
    }
}
