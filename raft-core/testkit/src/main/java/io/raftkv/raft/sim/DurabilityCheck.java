package io.raftkv.raft.sim;

import io.raftkv.common.Internal;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Remembers what the state machines of a simulation have called durable, and checks it when their servers start again.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class DurabilityCheck {

    /** A state machine has lost something, although its disk has kept all that was fsynced. */
    public static final class Broken extends AssertionError {
        private static final long serialVersionUID = 1;

        private Broken(long server, String what) {
            super("the state machine of S" + server + " " + what
                    + "\n  it must first fsync each file, and the directory in which it has created or renamed one");
        }
    }

    /** By server. */
    private final Map<Long, Long> reported = new HashMap<>();

    /**
     * Creates the state machine of a server that starts.
     *
     * @throws Broken now or when the node starts
     */
    public <R> StateMachine<R> start(long server, SimulatedDisk disk, Supplier<StateMachine<R>> creation) {
        long promised = disk.isUnfaithful() ? 0 : reported.getOrDefault(server, 0L);
        long errors = disk.errors();
        StateMachine<R> machine;
        try {
            machine = creation.get();
        } catch (RuntimeException e) {
            if (promised == 0 || disk.errors() > errors) {
                throw e;
            }
            throw new Broken(
                    server, "reported " + promised + " as durable, but cannot open that state: " + reasonOf(e));
        }
        if (machine.appliedIndex() < promised) {
            throw new Broken(server, "reported " + promised + " as durable, came back with " + machine.appliedIndex());
        }
        return new ObservedStateMachine<>(machine) {
            private boolean hasReceived;

            @Override
            protected void beforeApply(List<LogEntry> commands) {}

            @Override
            public long durableIndex() {
                long index = super.durableIndex();
                if (!disk.isWithoutPower()) { // otherwise a real fsync would never have returned
                    reported.merge(server, index, Math::max);
                }
                return index;
            }

            @Override
            public SnapshotReceiver receive(SnapshotManifest manifest) {
                hasReceived = true;
                return super.receive(manifest);
            }

            @Override
            public void install(long index) {
                long before = machine.appliedIndex();
                try {
                    super.install(index);
                } catch (RuntimeException e) {
                    if (hasReceived || disk.isUnfaithful() || disk.errors() > errors) {
                        throw e;
                    }
                    throw new Broken(
                            server,
                            "reported the snapshot up to " + index + " as complete, came back with " + before
                                    + ", and cannot install it: " + reasonOf(e));
                }
            }
        };
    }

    private static String reasonOf(Throwable failure) {
        return failure.getCause() == null ? failure.toString() : reasonOf(failure.getCause());
    }
}
