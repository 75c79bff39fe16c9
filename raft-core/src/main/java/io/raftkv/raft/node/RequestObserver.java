package io.raftkv.raft.node;

/**
 * Follows one proposal or read through a node, for example to find out where it waited. The consensus loop calls these
 * methods, so they must be quick and must not throw. A request that fails skips the remaining calls.
 */
public interface RequestObserver {

    /** Observes nothing. */
    RequestObserver NONE = new RequestObserver() {};

    /** The request has left the node's queue, because there is a leader. Called again for each further attempt. */
    default void submitted() {}

    /**
     * The request now waits only for the state machine: its entry is committed and durable on this server, or the leader
     * has confirmed the index of the read.
     */
    default void agreed() {}
}
