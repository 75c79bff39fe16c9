package io.raftkv.jepsen.sim.internal;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Target;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;

/**
 * Keeps damage to disks within the limit that the cluster can repair: at most a minority of the voters may have lost
 * their data at the same time. A rebuilt server counts as damaged until the cluster has accepted it in place of the old
 * one.
 */
final class AffordableDamage {

    private AffordableDamage() {}

    /**
     * Whether a fault leaves the cluster enough data. Members are not changed while a server's data is lost, because
     * the others cannot know about the loss yet and might rely on a forgotten vote.
     */
    static boolean isAffordable(SimulatedCluster<?> cluster, Fault fault) {
        return switch (fault) {
            case Fault.DiskCorrupt(var target, var path) ->
                settledMembers(cluster)
                        .filter(members -> isMinority(cluster, target, members))
                        .isPresent();
            case Fault.Members members -> cluster.ids().stream().noneMatch(cluster::isDamaged);
            default -> true;
        };
    }

    /** The members according to the latest leader; empty if there is none, or if they are changing. */
    static Optional<Configuration> settledMembers(SimulatedCluster<?> cluster) {
        return cluster.leaders().stream()
                .map(leader -> cluster.node(leader).status())
                .max(Comparator.comparingLong(RaftStatus::term))
                .filter(status -> status.configurationIsCommitted()
                        && !status.configuration().isJoint())
                .map(RaftStatus::configuration);
    }

    private static boolean isMinority(SimulatedCluster<?> cluster, Target target, Configuration members) {
        var lost = new HashSet<>(target.in(cluster));
        cluster.ids().stream().filter(cluster::isDamaged).forEach(lost::add);
        members.voters().stream().filter(id -> !cluster.ids().contains(id)).forEach(lost::add);
        return members.isMajority(id -> !lost.contains(id));
    }
}
