package io.raftkv.raft.node;

import io.raftkv.raft.core.Input;

/**
 * When the {@link ConsensusLoop} may postpone work. The defaults never do, which suits a node that is alone in its process.
 * A node that shares it with other groups has a {@link Quiescence} and a {@link ProposalBatcher}, which explain the methods.
 */
interface Pacing {

    /** Never quiesces, and appends each proposal at once. */
    Pacing IMMEDIATE = new Pacing() {};

    /** Makes the loop run for a message that has arrived. Any thread may call it. */
    default void messageArrived(Loop loop) {
        loop.takeTurn();
    }

    default void beginTurn(long now) {}

    /** Must be called before each step of the core. */
    default void notice(Input input, long now) {}

    /** Whether the node stops its timers after this turn. */
    default boolean quiesces(long now, boolean isBusy) {
        return false;
    }

    /** Whether {@link #holdsBack} could return true in this turn. */
    default boolean mayHoldBack() {
        return false;
    }

    /** Whether the proposals that are ready should wait for more. If not, the caller must append them. */
    default boolean holdsBack(long now, int proposals, long bytes) {
        return false;
    }

    /** When the loop must run next, given the deadline of the core's timers. */
    default long nextDeadline(long ofCore) {
        return ofCore;
    }

    default void endTurn(long now) {}
}
