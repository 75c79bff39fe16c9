package io.raftkv.jepsen.sim.invariant;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long each server has been able to work: it has belonged to a majority under one leader, whose servers
 * run, have good links to the leader and right clocks, and keep up with its log. Faults of other servers may be in force.
 */
public final class StablePeriod {

    /** {@link #look} must be called this often. */
    public static final Duration INTERVAL = Duration.ofMillis(100);

    private static final long HARM_NANOS = Duration.ofSeconds(1).toNanos();

    /** What has to stay the same. */
    private record Reign(RaftNode<?> leader, long term, Configuration members) {}

    private final Simulation simulation;
    private final SimulatedCluster<?> cluster;
    private final Map<RaftNode<?>, Long> since = new HashMap<>();

    private final Map<Link, Long> harmedUntil = new HashMap<>();

    /** When the last of the proposals that were forwarded over a link arrives. */
    private final Map<Link, Long> lastProposals = new HashMap<>();

    // As of the last look.
    private Map<RaftNode<?>, Long> clocks = Map.of();
    private @Nullable Reign reign;
    private long lastIndex;

    public StablePeriod(Simulation simulation, SimulatedCluster<?> cluster) {
        this.simulation = simulation;
        this.cluster = cluster;
    }

    /** Begins to observe the network, before the first {@link #look}. */
    public void start() {
        cluster.network().observe(this::noteHarm);
    }

    /**
     * Notes what can leave a proposal without its result. Even good links reorder messages, which TCP does not, and a
     * leader drops proposals that were overtaken. A follower does not apply the entries that a snapshot contains.
     */
    private void noteHarm(Packet packet, long arrival) {
        if (packet instanceof Packet.OfSnapshot) {
            harmedUntil.merge(new Link(packet.from(), packet.to()), arrival + HARM_NANOS, Math::max);
        } else if (packet instanceof Packet.OfMessage(ForwardedProposals proposals)) {
            var link = new Link(packet.from(), packet.to());
            long last = lastProposals.merge(link, arrival, Math::max);
            if (arrival < last) {
                harmedUntil.merge(link, last + HARM_NANOS, Math::max);
            }
        }
    }

    /** Since when a server has been stable, in nanoseconds since the start of the run; the present if it is not. */
    public long since(RaftNode<?> server) {
        return since.getOrDefault(server, simulation.now());
    }

    /** Ends the stable period of all servers. A fault can come and go between two looks. */
    public void disturb() {
        since.clear();
    }

    public void look() {
        List<RaftNode<?>> awake = awakeServers();
        Reign now = awake.stream()
                .filter(server -> server.raft().isLeader() && !server.raft().isHandingOver())
                .max(Comparator.comparingLong(RaftNode::term))
                .map(leader -> new Reign(leader, leader.term(), leader.raft().configuration()))
                .orElse(null);
        List<RaftNode<?>> stable = now != null && now.equals(reign) ? stableUnder(now, awake) : List.of();
        since.keySet().retainAll(stable);
        stable.forEach(server -> since.putIfAbsent(server, simulation.now()));
        reign = now;
        lastIndex = now == null ? 0 : now.leader().raft().log().lastIndex();
    }

    /** The servers that run, and whose clocks have been right since the last look. */
    private List<RaftNode<?>> awakeServers() {
        var awake = new ArrayList<RaftNode<?>>();
        var readings = new HashMap<RaftNode<?>, Long>();
        for (long id : cluster.ids()) {
            if (cluster.isRunning(id) && !cluster.isPaused(id)) {
                RaftNode<?> server = cluster.node(id);
                long reading = cluster.clock(id).nanoTime();
                readings.put(server, reading);
                if (reading - clocks.getOrDefault(server, reading) == INTERVAL.toNanos()) {
                    awake.add(server);
                }
            }
        }
        clocks = readings;
        return awake;
    }

    private List<RaftNode<?>> stableUnder(Reign lasting, List<RaftNode<?>> awake) {
        long leader = lasting.leader().raft().self();
        var stable = new HashMap<Long, RaftNode<?>>();
        for (RaftNode<?> server : awake) {
            long id = server.raft().self();
            boolean keepsUp =
                    server.raft().leader() == leader && server.status().appliedIndex() >= lastIndex;
            if (keepsUp && lasting.members().contains(id) && (id == leader || areConnected(id, leader))) {
                stable.put(id, server);
            }
        }
        return stable.containsKey(leader) && lasting.members().isMajority(stable::containsKey)
                ? List.copyOf(stable.values())
                : List.of();
    }

    private boolean areConnected(long one, long other) {
        return isGood(new Link(one, other)) && isGood(new Link(other, one));
    }

    private boolean isGood(Link link) {
        return cluster.network().isGood(link) && harmedUntil.getOrDefault(link, 0L) <= simulation.now();
    }
}
