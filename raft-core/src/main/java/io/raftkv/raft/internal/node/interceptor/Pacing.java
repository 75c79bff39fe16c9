package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.Input;

/**
 * When the {@code ConsensusLoop} may stop its timers. By default it never does, which suits a node that is alone in its
 * process. A node that shares it with other groups has a {@link Quiescence}, which explains the methods.
 */
public interface Pacing {
    /** Never quiesces. */
    Pacing IMMEDIATE = new Pacing() {};

    default void beginTurn(long now) {}

    /** Must be called before each step of the core. */
    default void notice(Input input, long now) {}

    /** Whether the node stops its timers after this turn. */
    default boolean quiesces(long now, boolean isBusy) {
        return false;
    }
}
