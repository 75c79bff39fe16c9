package io.raftkv.jepsen.sim.internal;

import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import java.util.HashMap;
import java.util.Map;

/**
 * The servers that have learned of their removal. A real one exits then, and its clients know that their requests have failed. A
 * simulated one keeps running, to show that it cannot disturb the others. Its answer, <em>server stopped</em>, would leave the
 * outcome of each request unknown, and soon there would be too many of these for a verdict.
 */
final class RemovedServers {

    private final SimulatedCluster<?> cluster;
    private final Map<Long, Exit> exits = new HashMap<>();

    /** A listener changes the order of events, so a run without changes of the members gets none. */
    private boolean haveMembersChanged;

    RemovedServers(SimulatedCluster<?> cluster) {
        this.cluster = cluster;
    }

    /** Called before each fault. */
    void notice(Fault fault) {
        haveMembersChanged |= fault instanceof Fault.Members;
    }

    /** Whether the process of a running server would have exited by now. The first call after a start begins to watch it. */
    boolean hasExited(long server) {
        if (!haveMembersChanged) {
            return false;
        }
        RaftNode<?> node = cluster.node(server);
        Exit exit = exits.get(server);
        if (exit == null || !exit.node.equals(node)) {
            exit = new Exit(node);
            exits.put(server, exit);
            node.addListener(exit);
        }
        return exit.hasHappened;
    }

    private static final class Exit implements RaftListener {
        private final RaftNode<?> node;
        private boolean hasHappened;

        Exit(RaftNode<?> node) {
            this.node = node;
        }

        @Override
        public void removed() {
            hasHappened = true;
        }
    }
}
