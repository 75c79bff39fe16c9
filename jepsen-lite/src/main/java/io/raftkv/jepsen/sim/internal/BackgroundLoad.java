package io.raftkv.jepsen.sim.internal;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.kv.ReplicatedStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Extra clients that send more requests at once than a server accepts. They read and delete a key that never exists.
 * This keeps the log, the disks and the reads busy but changes nothing that the workload could see, so their answers
 * need no check.
 */
final class BackgroundLoad {

    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final RangeRequest READ = Etcd.get("crowd");
    private static final DeleteRangeRequest DELETE = Etcd.delete("crowd");

    private final Simulation simulation;
    private final SimulatedServers servers;
    private final RandomGenerator random;

    /** The current crowd; null if there is none. */
    private @Nullable Visit visit;

    BackgroundLoad(Simulation simulation, SimulatedServers servers) {
        this.simulation = simulation;
        this.servers = servers;
        this.random = simulation.random("crowd");
    }

    /**
     * Starts a new crowd in place of the current one. The result says later whether any request has been refused
     * because there were too many.
     */
    BooleanSupplier come(int requestsPerSecond) {
        return come(requestsPerSecond, false);
    }

    /**
     * Starts a new crowd as {@link #come(int)} does.
     *
     * @param isLoyal whether it stays with one server as long as that runs, even if it is cut off from all others
     */
    BooleanSupplier come(int requestsPerSecond, boolean isLoyal) {
        var joiningMembers = new Visit(requestsPerSecond, isLoyal);
        visit = joiningMembers;
        joiningMembers.ask();
        return () -> joiningMembers.wasRefused;
    }

    /** Stops the crowd. */
    void leave() {
        visit = null;
    }

    private final class Visit {
        private final int requests;
        private final boolean isLoyal;
        private long server;
        private boolean wasRefused;

        Visit(int requests, boolean isLoyal) {
            this.requests = requests;
            this.isLoyal = isLoyal;
        }

        private void ask() {
            if (!equals(visit)) {
                return;
            }
            var cluster = servers.cluster();
            List<Long> running =
                    cluster.ids().stream().filter(cluster::isRunning).toList();
            if (!running.isEmpty()) {
                if (!isLoyal || !running.contains(server)) {
                    server = running.get(random.nextInt(running.size()));
                }
                var store = servers.replicated(server);
                for (int i = 0; i < requests; i++) {
                    ask(store);
                }
            }
            simulation.schedule(PAUSE_NANOS, this::ask);
        }

        private void ask(ReplicatedStore store) {
            CompletableFuture<?> answer = random.nextBoolean() ? store.range(READ) : store.deleteRange(DELETE);
            var _ = answer.whenComplete((value, failure) ->
                    wasRefused |= failure != null && RaftNode.causeOf(failure) instanceof RaftException.Overloaded);
        }
    }
}
