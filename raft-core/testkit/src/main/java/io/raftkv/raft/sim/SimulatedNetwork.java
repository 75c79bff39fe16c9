package io.raftkv.raft.sim;

import io.raftkv.raft.internal.transport.RoundTrip;
import io.raftkv.raft.sim.Trace.Loss;
import io.raftkv.raft.sim.internal.Partitions;
import io.raftkv.raft.transport.RoutedMessage;
import io.raftkv.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;

/**
 * A network between servers. Each direction of each link has its own conditions and can be cut, and each message has
 * its own random delay. Snapshots are treated like other messages.
 */
public final class SimulatedNetwork {

    private final Simulation simulation;
    private final Trace trace;
    private final Map<Long, SimulatedTransport> receivers = new HashMap<>();

    /** By host and group. A {@link Packet} has no nonces, so it arrives with the latest ones that its sender has sent. */
    private final Map<List<Long>, Map<Long, Long>> nonces = new HashMap<>();

    private final Map<Link, SimulatedLink> links = new HashMap<>();
    private final Set<Long> unplugged = new HashSet<>();
    private Predicate<Packet> holds = packet -> false;
    private final List<Packet> held = new ArrayList<>();
    private final List<ObjLongConsumer<Packet>> observers = new ArrayList<>();
    private LinkConditions usualConditions = LinkConditions.GOOD;
    private long deliveredSnapshotParts;
    private boolean usesCodec;

    /** A good network, whose losses and deliveries {@code trace} records. */
    public SimulatedNetwork(Simulation simulation, Trace trace) {
        this.simulation = simulation;
        this.trace = trace;
    }

    /**
     * From now on, each message that a server sends is encoded and decoded as on a real connection. If it is refused or
     * changed by that, the next event throws an {@link AssertionError}.
     */
    public void useCodec() {
        usesCodec = true;
    }

    // Faults.

    /** Sets the conditions of all links for messages sent from now on. */
    public void setConditions(LinkConditions conditions) {
        usualConditions = conditions;
        links.values().forEach(link -> link.setConditions(conditions));
    }

    /** Sets the conditions of one link. */
    public void setConditions(Link link, LinkConditions conditions) {
        at(link).setConditions(conditions);
    }

    /**
     * Cuts links: nothing arrives over them, not even messages already on their way. {@link Partitions} has common sets
     * of links.
     */
    public void cut(Collection<Link> toCut) {
        toCut.forEach(link -> at(link).cut());
    }

    /**
     * Interrupts links periodically, starting now.
     *
     * @param every how long each state lasts, positive
     */
    public void flap(Collection<Link> toFlap, Duration every) {
        if (!every.isPositive()) {
            throw new IllegalArgumentException(
                    "the interval of link interruptions is " + every + ", but must be positive");
        }
        toFlap.forEach(link -> at(link).flap(every));
    }

    /** Restores all links. Their conditions stay unchanged. */
    public void heal() {
        links.values().forEach(SimulatedLink::heal);
    }

    /** Loses everything that arrives at this server, until {@link #plugIn}. */
    public void unplug(long server) {
        unplugged.add(server);
    }

    /** This server receives messages again. */
    public void plugIn(long server) {
        unplugged.remove(server);
    }

    /** Tells a running server that a peer refuses its connections, whether or not that is true; see {@link Transport.Receiver#suspect}. */
    public void refuseConnection(Link link) {
        SimulatedTransport sender = receivers.get(link.from());
        if (sender != null) {
            sender.suspect(link.to());
        }
    }

    // Single messages.

    /** Holds the messages that {@code which} accepts, from now on and until {@link #release}. */
    public void hold(Predicate<Packet> which) {
        holds = holds.or(which);
    }

    /** The held messages, in the order in which they were sent. */
    public List<Packet> held() {
        return List.copyOf(held);
    }

    /** Delivers a held message at once, unless its link is cut or its receiver is down. */
    public void deliver(Packet packet) {
        held.remove(packet);
        deliverCopy(packet);
    }

    /** The same, but the message is still held, so it can arrive again. */
    public void deliverCopy(Packet packet) {
        at(linkOf(packet)).arrive(packet);
    }

    /** Loses a held message. */
    public void drop(Packet packet) {
        held.remove(packet);
        trace.lost(simulation.now(), packet, Loss.BAD_LUCK);
    }

    /** Sends the held messages, and holds no more. */
    public void release() {
        holds = packet -> false;
        List<Packet> released = held();
        held.clear();
        released.forEach(this::send);
    }

    /** Whether a message is on its way. Held messages do not count. */
    public boolean isBusy() {
        return links.values().stream().anyMatch(SimulatedLink::isBusy);
    }

    /** Tells an observer of each message that sets out from now on, and of the virtual time at which it is due. */
    public void observe(ObjLongConsumer<Packet> observer) {
        observers.add(observer);
    }

    /** Whether a link is neither cut nor interrupted, has good conditions, and carries no message from worse times. */
    public boolean isGood(Link link) {
        return at(link).isGood();
    }

    /** Whether a link carries nothing at this moment, because it is cut or interrupted, or an end is unplugged. */
    public boolean isCut(Link link) {
        return at(link).isCut() || unplugged.contains(link.from()) || unplugged.contains(link.to());
    }

    /** How many snapshot messages have arrived. */
    public long deliveredSnapshotParts() {
        return deliveredSnapshotParts;
    }

    // For the servers.

    /** The network for one server, from its start to its end. */
    Transport transportOf(long server) {
        return new SimulatedTransport(server, this);
    }

    void connect(long server, SimulatedTransport receiver) {
        receivers.put(server, receiver);
    }

    void disconnect(long server, SimulatedTransport receiver) {
        receivers.remove(server, receiver);
    }

    void attachNonces(RoutedMessage routed, Map<Long, Long> latest) {
        nonces.put(senderOf(routed), latest);
    }

    Map<Long, Long> noncesOf(RoutedMessage routed) {
        return nonces.getOrDefault(senderOf(routed), Map.of());
    }

    private static List<Long> senderOf(RoutedMessage routed) {
        return switch (routed) {
            case RoutedMessage.OfMessage f -> List.of(f.from(), f.group());
            case RoutedMessage.OfSnapshot f -> List.of(f.from(), f.group());
            case RoutedMessage.Heartbeat f -> List.of(f.from());
        };
    }

    /** The message as it would come out of a real connection. */
    Packet throughCodec(Packet packet) {
        if (!usesCodec) {
            return packet;
        }
        RoutedMessage sent = switch (packet) {
            case Packet.OfMessage(var message) -> new RoutedMessage.OfMessage(packet.from(), packet.to(), 1, message);
            case Packet.OfSnapshot(var part) -> new RoutedMessage.OfSnapshot(packet.from(), packet.to(), 1, part);
            case Packet.OfRoutedMessage(var routed) -> routed;
        };
        try {
            RoutedMessage received = RoundTrip.of(sent);
            if (!received.equals(sent)) {
                throw new IllegalArgumentException("it arrives as " + received);
            }
            return switch (received) {
                case RoutedMessage.OfMessage own
                when packet instanceof Packet.OfMessage -> new Packet.OfMessage(own.message());
                case RoutedMessage.OfSnapshot own
                when packet instanceof Packet.OfSnapshot -> new Packet.OfSnapshot(own.part());
                default -> new Packet.OfRoutedMessage(received);
            };
        } catch (IllegalArgumentException wrong) {
            simulation.schedule(0, () -> {
                throw new AssertionError(
                        "the message '" + packet + "' does not survive the codec: " + wrong.getMessage(), wrong);
            });
            return packet;
        }
    }

    /** Sends a message as if by its sender. */
    public void send(Packet packet) {
        SimulatedLink link = at(linkOf(packet));
        if (holds.test(packet) && !link.isCut()) {
            held.add(packet);
        } else {
            link.send(packet);
        }
    }

    /** The sender does not know the receiver's address. */
    void refuse(Packet packet) {
        trace.lost(simulation.now(), packet, Loss.PEER_IS_UNKNOWN);
    }

    private static Link linkOf(Packet packet) {
        return new Link(packet.from(), packet.to());
    }

    private SimulatedLink at(Link link) {
        return links.computeIfAbsent(
                link, _ -> new SimulatedLink(link, simulation, trace, usualConditions, this::departed, this::arrived));
    }

    private void departed(Packet packet, long arrival) {
        observers.forEach(observer -> observer.accept(packet, arrival));
    }

    private void arrived(Packet packet) {
        SimulatedTransport receiver = receivers.get(packet.to());
        if (receiver == null || unplugged.contains(packet.to())) {
            trace.lost(simulation.now(), packet, Loss.SERVER_IS_DOWN);
        } else {
            trace.delivered(simulation.now(), packet);
            deliveredSnapshotParts += packet instanceof Packet.OfSnapshot ? 1 : 0;
            receiver.receive(packet);
        }
    }
}
