package io.raftkv.raft.scenario;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.Packet;
import io.raftkv.raft.sim.SimulatedNetwork;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.Partitions;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The network between the servers of a scenario. Messages arrive after a short delay, and in order on each link. The
 * script can cut links, or hold messages and deliver them one by one.
 */
public final class Network {

    private static final long MIN_DELAY_NANOS = 500_000;
    private static final long MAX_DELAY_NANOS = 1_500_000;

    private final ScriptedSimulation simulation;
    private final SimulatedNetwork network;
    private final Set<Long> servers = new TreeSet<>();
    private final Set<Link> cut = new HashSet<>();

    Network(ScriptedSimulation simulation) {
        this.simulation = simulation;
        this.network = new SimulatedNetwork(simulation, Trace.live(this::see));
    }

    // For the script.

    /** Loses everything that {@code from} sends to {@code to} from now on, including messages already on their way. */
    public void cut(long from, long to) {
        cut(List.of(new Link(from, to)));
    }

    /** Cuts all links between this group and the other servers, in both directions. */
    public void isolate(Long... group) {
        Collection<Long> inside = List.of(group);
        var outside = servers.stream().filter(id -> !inside.contains(id)).toList();
        cut(Partitions.groups(List.of(inside, outside)));
    }

    private void cut(Collection<Link> links) {
        network.cut(links);
        cut.addAll(links);
        simulation.tell(Event.Partitioned.of(servers, (from, to) -> cut.contains(new Link(from, to))));
    }

    /** Restores all links. */
    public void heal() {
        network.heal();
        cut.clear();
        simulation.tell(new Event.Partitioned(List.of()));
    }

    /** Holds all messages from {@code from} to {@code to} from now on, until the script delivers them. */
    public void hold(long from, long to) {
        network.hold(packet -> packet.from() == from && packet.to() == to);
    }

    /** Holds all messages of a kind from now on, until the script delivers them. */
    public void hold(Class<? extends Message> kind) {
        network.hold(packet -> packet instanceof Packet.OfMessage(var message) && kind.isInstance(message));
    }

    /** Holds all messages from now on, until the script delivers them. */
    public void holdAll() {
        network.hold(packet -> true);
    }

    /** Delivers the oldest held message from {@code from} to {@code to} now. */
    public void deliver(long from, long to) {
        simulation.act(() -> network.deliver(oldest(from, to)));
    }

    /** Delivers the latest held message from {@code from} to {@code to} now, before earlier ones. */
    public void deliverLatest(long from, long to) {
        simulation.act(() -> network.deliver(heldBetween(from, to).getLast()));
    }

    /**
     * Delivers the oldest held message from {@code from} to {@code to} now, and keeps a copy that can be delivered
     * again.
     */
    public void deliverCopy(long from, long to) {
        simulation.act(() -> network.deliverCopy(oldest(from, to)));
    }

    /** Loses the oldest held message from {@code from} to {@code to}. */
    public void drop(long from, long to) {
        network.drop(oldest(from, to));
    }

    /** Loses all held messages. Later messages are still held. */
    public void dropAll() {
        held().forEach(network::drop);
    }

    /** Stops holding messages. Held messages continue, in the order in which they were sent. */
    public void release() {
        network.release();
    }

    /** Loses all held messages, and holds no more. */
    public void dropAllAndRelease() {
        dropAll();
        release();
    }

    /** The held messages, in the order in which they were sent. */
    public List<Packet> held() {
        return network.held();
    }

    private Packet oldest(long from, long to) {
        return heldBetween(from, to).getFirst();
    }

    private List<Packet> heldBetween(long from, long to) {
        List<Packet> between = held().stream()
                .filter(packet -> packet.from() == from && packet.to() == to)
                .toList();
        if (between.isEmpty()) {
            throw new ScenarioFailed("no message from S" + from + " to S" + to + " is held, only " + held());
        }
        return between;
    }

    // For the stage.

    /** Adds a server. Each of its links has its own delay, always the same, so messages cannot overtake each other. */
    SimulatedNetwork with(long server) {
        for (long other : servers) {
            setDelay(new Link(server, other));
            setDelay(new Link(other, server));
        }
        servers.add(server);
        return network;
    }

    private void setDelay(Link link) {
        var delay = Duration.ofNanos(simulation.random("delays").nextLong(MIN_DELAY_NANOS, MAX_DELAY_NANOS));
        network.setConditions(link, LinkConditions.GOOD.withDelays(delay, delay));
    }

    /** Whether any message will arrive without an action of the script. */
    boolean isBusy() {
        return network.isBusy();
    }

    private void see(Trace.Event event) {
        switch (event) {
            // Here, all servers can reach each other, including one that is just being added.
            case Trace.Event.Lost(long time, var packet, Trace.Loss why)
            when why == Trace.Loss.PEER_IS_UNKNOWN -> network.send(packet);
            case Trace.Event.Lost(long time, var packet, var why) ->
                simulation.tell(new Event.Lost(time, packet, why.text()));
            case Trace.Event.Delivered(long time, Packet.OfSnapshot part) ->
                simulation.tell(new Event.PartArrived(time, part));
            default -> {} // seen as a step of the receiver
        }
    }
}
