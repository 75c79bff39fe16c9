package io.raftkv.jepsen.determinism;

import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.sim.SimulatedCluster.StateMachines;
import io.raftkv.raft.sim.SimulatedDisk;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A user's state machine, and how it is tested.
 *
 * @param stateMachines makes one for each start of a server
 * @param view what must be equal in equal states; null to compare their fields
 * @param isReplayed whether replicas are compared at all
 * @param isRetried whether clients repeat commands even without sessions
 * @param mayReadClock whether the user has said that the clock in {@code apply} does not affect the state
 */
public record Subject<R>(
        StateMachines<R> stateMachines,
        @Nullable Function<Object, ?> view,
        boolean isReplayed,
        boolean isRetried,
        boolean mayReadClock) {

    /** With the default settings. */
    public Subject(StateMachines<R> stateMachines) {
        this(stateMachines, null, true, false, false);
    }

    /**
     * The same with a view of the state.
     *
     * @throws IllegalArgumentException if the state is not of this type
     */
    public <S> Subject<R> comparing(Class<S> type, Function<? super S, ?> part) {
        Object state = stateOf(fresh(1));
        if (!type.isInstance(state)) {
            throw new IllegalArgumentException("comparing names " + type.getName() + ", but the state is a "
                    + state.getClass().getName());
        }
        return new Subject<>(stateMachines, any -> part.apply(type.cast(any)), isReplayed, isRetried, mayReadClock);
    }

    /** A state machine that has never run, on a disk of its own. */
    StateMachine<R> fresh(long server) {
        return stateMachines.of(server, new SimulatedDisk("disk of a replay", new SplittableRandom(server)));
    }

    /** The object that the user has written, without the library's wrappers. */
    public static Object stateOf(StateMachine<?> machine) {
        return withoutSessions(machine instanceof StoredStateMachine<?> stored ? stored.state() : machine);
    }

    static Object withoutSessions(Object state) {
        return state instanceof ClientSessions sessions ? sessions.state() : state;
    }

    /** Whether commands are to be sent in sessions. */
    public static boolean hasSessions(StateMachine<?> machine) {
        return machine instanceof StoredStateMachine<?> stored && stored.state() instanceof ClientSessions;
    }

    /** Whether the state is in real files. Copying it is then slow, and equal states have different bytes. */
    public static boolean isOnDisk(StateMachine<?> machine) {
        return machine instanceof StoredStateMachine<?> stored
                && stored.state().partOnDisk().isPresent();
    }

    /** Closes the files of a state on disk, and deletes them. */
    public static void release(@Nullable StateMachine<?> machine) {
        if (machine instanceof StoredStateMachine<?> stored) {
            stored.close();
        }
    }
}
