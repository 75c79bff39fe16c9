package io.raftkv.jepsen.workload;

import org.jspecify.annotations.Nullable;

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

    /** Root's password, which the tester needs for its own requests; null if the workload never enables authentication. */
    default @Nullable String rootPassword() {
        return null;
    }
}
