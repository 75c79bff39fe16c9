package io.raftkv.raft.sim.internal;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Passes every call on to another state machine, and sees each batch of commands before that one applies it. */
public abstract class ObservedStateMachine<R> implements StateMachine<R> {

    private final StateMachine<R> observed;

    /** Wraps {@code observed}. */
    protected ObservedStateMachine(StateMachine<R> observed) {
        this.observed = observed;
    }

    /** Reports each command before the state machine applies it. */
    public static <R> StateMachine<R> of(StateMachine<R> observed, Consumer<LogEntry> observer) {
        return new ObservedStateMachine<>(observed) {
            @Override
            protected void beforeApply(List<LogEntry> commands) {
                commands.forEach(observer);
            }
        };
    }

    /** Called once for each batch. */
    protected abstract void beforeApply(List<LogEntry> commands);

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
        beforeApply(commands);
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
