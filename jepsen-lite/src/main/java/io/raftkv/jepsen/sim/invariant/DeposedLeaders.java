package io.raftkv.jepsen.sim.invariant;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.util.List;

/**
 * Asks former leaders for a read at the moment when their successor is elected. Neither a lease nor a majority can confirm
 * them any more (D 6.4). Clients notice such a read only if a write and their own read follow within milliseconds.
 */
public final class DeposedLeaders {

    private DeposedLeaders() {}

    /** Asks at each election from now on. A read that is served ends the run with an {@link AssertionError}. */
    public static void watch(Simulation simulation, SimulatedCluster<?> cluster) {
        cluster.atNextElection(() -> {
            List<? extends RaftNode<?>> leaders =
                    cluster.leaders().stream().map(cluster::node).toList();
            long latest = leaders.stream()
                    .mapToLong(leader -> leader.raft().currentTerm())
                    .max()
                    .orElse(0);
            for (RaftNode<?> leader : leaders) {
                if (leader.raft().currentTerm() < latest) {
                    ask(simulation, leader, latest);
                }
            }
            watch(simulation, cluster);
        });
    }

    private static void ask(Simulation simulation, RaftNode<?> deposed, long latest) {
        var _ = deposed.read().thenRun(() -> {
            long term = deposed.raft().currentTerm();
            if (term < latest) {
                simulation.schedule(0, () -> {
                    throw new AssertionError("S" + deposed.raft().self() + " has served a read as the leader of term "
                            + term + ", although the read began after the election of term " + latest + " (D 6.4)");
                });
            }
        });
    }
}
