package io.raftkv.jepsen.explore;

import io.raftkv.raft.world.GuaranteeBroken;

/**
 * The events before a search that {@link Bounds#beginsWithLeader}. Server 1 is elected, and all members commit its first
 * entry. With leases, all members then confirm a heartbeat. With snapshots, server 1 commits a command, so that there is
 * something to compact. If a majority allows it, the last member misses that command, so that it needs the snapshot.
 */
final class InitialEvents {

    private InitialEvents() {}

    /** Lets the events happen in a cluster that has never run. */
    static void play(Bounds bounds, Symmetry symmetry, OrderedCluster cluster) {
        long first = symmetry.id(0);
        var raft = cluster.server(first).server().raft();
        timeOut(bounds, first, cluster);
        GuaranteeBroken.unless(
                raft.isLeader() && raft.log().commitIndex() > 0,
                OrderedCluster.PROGRESS,
                "server 1 is not elected or commits nothing, although all messages arrive");
        if (bounds.hasLeases()) {
            timeOut(bounds, first, cluster);
        }
        if (bounds.snapshots() > 0) {
            cluster.happen(first, new ServerEvent.Propose(1));
            cluster.deliver(id -> !leavesOneBehind(bounds) || id != symmetry.id(bounds.founders() - 1));
        }
    }

    private static void timeOut(Bounds bounds, long id, OrderedCluster cluster) {
        var lone = cluster.server(id);
        for (int ticks = 0; bounds.hasLeases() && ticks < Bounds.MAX; ticks++) {
            if (lone.clock().now() < lone.server().raft().nextDeadline()) {
                cluster.tick();
            }
        }
        cluster.happen(id, new ServerEvent.Timeout());
        cluster.deliver(any -> true);
    }

    private static boolean leavesOneBehind(Bounds bounds) {
        return bounds.founders() > 2;
    }

    /** All of the events in one line of a way. */
    static String text(Bounds bounds) {
        var text = new StringBuilder("server 1 is elected");
        if (bounds.spares() > 0) {
            text.append(" in a cluster of ").append(bounds.founders());
        }
        text.append(", and all members commit its first entry");
        if (bounds.hasLeases()) {
            text.append("; it gets a lease");
        }
        if (bounds.snapshots() > 0) {
            text.append("; it commits command 1");
            text.append(leavesOneBehind(bounds) ? ", which server " + bounds.founders() + " misses" : "");
        }
        return text.toString();
    }
}
