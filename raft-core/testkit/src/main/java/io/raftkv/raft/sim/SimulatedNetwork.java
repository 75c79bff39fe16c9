package io.raftkv.raft.sim;

import io.raftkv.raft.sim.Trace.Loss;
import io.raftkv.raft.transport.Freight;
import io.raftkv.raft.transport.RoundTrip;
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

    /** By host and group. A {@link Parcel} has no nonces, so it arrives with the latest ones that its sender has sent. */
    private final Map<List<Long>, Map<Long, Long>> nonces = new HashMap<>();

    private final Map<Link, SimulatedLink> links = new HashMap<>();
    private final Set<Long> unplugged = new HashSet<>();
    private Predicate<Parcel> holds = parcel -> false;
    private final List<Parcel> held = new ArrayList<>();
    private final List<ObjLongConsumer<Parcel>> observers = new ArrayList<>();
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
    public void hold(Predicate<Parcel> which) {
        holds = holds.or(which);
    }

    /** The held messages, in the order in which they were sent. */
    public List<Parcel> held() {
        return List.copyOf(held);
    }

    /** Delivers a held message at once, unless its link is cut or its receiver is down. */
    public void deliver(Parcel parcel) {
        held.remove(parcel);
        deliverCopy(parcel);
    }

    /** The same, but the message is still held, so it can arrive again. */
    public void deliverCopy(Parcel parcel) {
        at(linkOf(parcel)).arrive(parcel);
    }

    /** Loses a held message. */
    public void drop(Parcel parcel) {
        held.remove(parcel);
        trace.lost(simulation.now(), parcel, Loss.BAD_LUCK);
    }

    /** Sends the held messages, and holds no more. */
    public void release() {
        holds = parcel -> false;
        List<Parcel> released = held();
        held.clear();
        released.forEach(this::send);
    }

    /** Whether a message is on its way. Held messages do not count. */
    public boolean isBusy() {
        return links.values().stream().anyMatch(SimulatedLink::isBusy);
    }

    /** Tells an observer of each message that sets out from now on, and of the virtual time at which it is due. */
    public void observe(ObjLongConsumer<Parcel> observer) {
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

    void attachNonces(Freight freight, Map<Long, Long> latest) {
        nonces.put(senderOf(freight), latest);
    }

    Map<Long, Long> noncesOf(Freight freight) {
        return nonces.getOrDefault(senderOf(freight), Map.of());
    }

    private static List<Long> senderOf(Freight freight) {
        return switch (freight) {
            case Freight.OfMessage f -> List.of(f.from(), f.group());
            case Freight.OfSnapshot f -> List.of(f.from(), f.group());
            case Freight.Heartbeat f -> List.of(f.from());
        };
    }

    /** The message as it would come out of a real connection. */
    Parcel throughCodec(Parcel parcel) {
        if (!usesCodec) {
            return parcel;
        }
        Freight sent = switch (parcel) {
            case Parcel.OfMessage(var message) -> new Freight.OfMessage(parcel.from(), parcel.to(), 1, message);
            case Parcel.OfSnapshot(var part) -> new Freight.OfSnapshot(parcel.from(), parcel.to(), 1, part);
            case Parcel.OfFreight(var freight) -> freight;
        };
        try {
            Freight received = RoundTrip.of(sent);
            if (!received.equals(sent)) {
                throw new IllegalArgumentException("it arrives as " + received);
            }
            return switch (received) {
                case Freight.OfMessage own
                when parcel instanceof Parcel.OfMessage -> new Parcel.OfMessage(own.message());
                case Freight.OfSnapshot own
                when parcel instanceof Parcel.OfSnapshot -> new Parcel.OfSnapshot(own.part());
                default -> new Parcel.OfFreight(received);
            };
        } catch (IllegalArgumentException wrong) {
            simulation.schedule(0, () -> {
                throw new AssertionError(
                        "the message '" + parcel + "' does not survive the codec: " + wrong.getMessage(), wrong);
            });
            return parcel;
        }
    }

    /** Sends a message as if by its sender. */
    public void send(Parcel parcel) {
        SimulatedLink link = at(linkOf(parcel));
        if (holds.test(parcel) && !link.isCut()) {
            held.add(parcel);
        } else {
            link.send(parcel);
        }
    }

    /** The sender does not know the receiver's address. */
    void refuse(Parcel parcel) {
        trace.lost(simulation.now(), parcel, Loss.PEER_IS_UNKNOWN);
    }

    private static Link linkOf(Parcel parcel) {
        return new Link(parcel.from(), parcel.to());
    }

    private SimulatedLink at(Link link) {
        return links.computeIfAbsent(
                link,
                unused -> new SimulatedLink(link, simulation, trace, usualConditions, this::departed, this::arrived));
    }

    private void departed(Parcel parcel, long arrival) {
        observers.forEach(observer -> observer.accept(parcel, arrival));
    }

    private void arrived(Parcel parcel) {
        SimulatedTransport receiver = receivers.get(parcel.to());
        if (receiver == null || unplugged.contains(parcel.to())) {
            trace.lost(simulation.now(), parcel, Loss.SERVER_IS_DOWN);
        } else {
            trace.delivered(simulation.now(), parcel);
            deliveredSnapshotParts += parcel instanceof Parcel.OfSnapshot ? 1 : 0;
            receiver.receive(parcel);
        }
    }
}
