package io.raftkv.server.keyspace;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Asks machines how their replicas are doing now. The catalog learns of trouble only after some seconds, and of alarms never. */
@FunctionalInterface
public interface ReplicaSurvey {
    /** No machine answers. */
    ReplicaSurvey NOBODY = (machines, confirm) -> CompletableFuture.completedFuture(Map.of());

    /**
     * The state of a replica that runs.
     *
     * @param isCurrent whether it votes, and a majority has confirmed that it has all committed entries
     * @param alarms the kinds of the alarms of its keyspace
     * @param requiresUser whether authentication is enabled in its store; false if its release does not tell
     */
    record State(boolean isCurrent, List<String> alarms, boolean requiresUser) {}

    /**
     * Asks without blocking.
     *
     * @param confirm whether to find out which replicas are current. That wakes idle ones, and may take seconds
     * @return the states by the member ids of the replicas, including those of the first keyspace; none for silent machines
     */
    CompletableFuture<Map<Long, State>> ask(Collection<Long> machines, boolean confirm);
}
