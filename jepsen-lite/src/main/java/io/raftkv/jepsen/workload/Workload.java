package io.raftkv.jepsen.workload;

import io.raftkv.jepsen.checker.DurabilityChecker;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The operations of the clients of a key-value store. */
public interface Workload extends Generator<Attempt> {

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

    /** Reads of all keys that the clients have left behind and {@link #finalReads} omits. Each real server gets them at the end. */
    default List<Attempt> readBack() {
        return List.of();
    }

    /** What the {@link DurabilityChecker} must check after {@link #readBack}; empty if that reads nothing. */
    default Optional<DurabilityChecker.Data> data() {
        return Optional.empty();
    }

    /** How many operations a client of real servers sends to one server in a row, unless one has an unknown outcome. */
    default int operationsPerServer() {
        return 1;
    }

    /** Called before the first operation of a run with real power loss, in which a lost write must not look like another one. */
    default void expectPowerLoss() {}

    /** No later operation may overwrite an earlier write, which {@link #readBack} must find. */
    default void afterPowerLoss() {}
}
