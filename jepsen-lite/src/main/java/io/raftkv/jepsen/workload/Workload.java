package io.raftkv.jepsen.workload;

/** The operations of the clients of a key-value store. */
public interface Workload extends Behaviour<Attempt> {

    /** Whether the workload runs only in the simulation. */
    default boolean isOnlySimulated() {
        return false;
    }

    /** Whether the workload needs more than etcd's API. */
    default boolean needsOwnServer() {
        return false;
    }
}
