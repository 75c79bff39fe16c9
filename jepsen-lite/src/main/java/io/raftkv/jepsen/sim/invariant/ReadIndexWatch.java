package io.raftkv.jepsen.sim.invariant;

import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a follower's read waits for every entry that was committed when it asked the leader (D 6.4). Clients notice a
 * read index that is too low only if the follower lags behind at that moment.
 */
public final class ReadIndexWatch {

    private record Read(long follower, long id) {}

    private final Simulation simulation;
    private final SimulatedCluster<?> cluster;

    /** The highest commit index of any server when each read was sent. */
    private final Map<Read, Long> committed = new HashMap<>();

    private ReadIndexWatch(Simulation simulation, SimulatedCluster<?> cluster) {
        this.simulation = simulation;
        this.cluster = cluster;
    }

    /** Watches from now on. An index that is too low ends the run with an {@link AssertionError}. */
    public static void watch(Simulation simulation, SimulatedCluster<?> cluster) {
        var watch = new ReadIndexWatch(simulation, cluster);
        cluster.network().observe((packet, arrival) -> watch.note(packet));
    }

    private void note(Packet packet) {
        if (packet instanceof Packet.OfMessage(ForwardedRead read)) {
            committed.computeIfAbsent(new Read(read.from(), read.readId()), any -> highestCommitIndex());
        } else if (packet instanceof Packet.OfMessage(ForwardedReadResponse.Granted granted)) {
            long needed = committed.getOrDefault(new Read(granted.to(), granted.readId()), 0L);
            if (granted.readIndex() < needed) {
                simulation.schedule(0, () -> {
                    throw new AssertionError("S" + granted.from() + " lets S" + granted.to() + " read at entry "
                            + granted.readIndex() + ", although entry " + needed
                            + " was committed before that server asked (D 6.4)");
                });
            }
        }
    }

    private long highestCommitIndex() {
        return cluster.ids().stream()
                .filter(cluster::isRunning)
                .mapToLong(id -> cluster.node(id).raft().log().commitIndex())
                .max()
                .orElse(0);
    }
}
