package io.raftkv.raft.node;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Everything that reaches a node from outside: time, threads, randomness, disk and network. A node uses nothing else, and
 * so a whole node runs in the simulator as it runs in production.
 */
public interface Environment extends Scheduler {

    /**
     * How much sooner than usual the first election of this node may begin. A head start shortens the start of a cluster whose
     * servers start together, and disturbs no leader, because a pre-vote comes first. If reads rely on leases, the head start is
     * ignored: a server that has just started must then protect a possible leader for a whole election timeout.
     */
    default Duration headStart() {
        return Duration.ZERO;
    }

    /** The directory that the node owns. */
    Disk disk();

    /** The network. */
    Transport transport();

    /** The observer of this node's algorithm; none by default. Called once. */
    default StepObserver observer() {
        return StepObserver.NONE;
    }

    /**
     * The host that this node shares with the nodes of other Raft groups in its process; null, the default, if it is the only
     * node.
     */
    default @Nullable Host host() {
        return null;
    }
}
