package io.raftkv.raft.transport;

import io.netty.util.concurrent.Future;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.TransportContext;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The lanes between this server and one peer, with their meters. Only one thread at a time may change the peer's
 * address; any thread may call the other methods.
 */
final class PeerLanes {

    /** How many addresses of a peer are tried in turn. A new address in the configuration replaces them all. */
    private static final int MAX_ADDRESSES = 16;

    private final PeerLink consensus;
    private final PeerLink snapshots;
    private List<InetSocketAddress> addresses;

    /** @param ownAddress where a peer that does not know this server should answer; empty if it should not */
    PeerLanes(long peer, List<InetSocketAddress> addresses, Supplier<String> ownAddress, TransportContext context) {
        this.addresses = addresses;
        // Both lanes share one thread, and the next peer's lanes use the next one, so the messages are spread evenly.
        var loop = context.loops().next();
        var route = new PeerLink.Route(peer, loop, ownAddress, context);
        consensus = new PeerLink(route, Lane.CONSENSUS, () -> true);
        snapshots = new PeerLink(route, Lane.SNAPSHOT, consensus::isConnected);
    }

    /** Connects to the peer, or to its new address; see {@link PeerLink#connectTo}. */
    void connect() {
        consensus.connectTo(addresses);
        snapshots.connectTo(addresses);
    }

    /** Sends a new Hello. A new server sends no snapshots yet, so no message is lost while that lane connects again. */
    void introduceAgain() {
        snapshots.connectTo(addresses);
    }

    /** Sets the addresses that the next {@link #connect} uses, and returns whether they differ from the current ones. */
    boolean moveTo(List<InetSocketAddress> newAddresses) {
        boolean hasMoved = !print(addresses).equals(print(newAddresses));
        if (hasMoved) {
            addresses = newAddresses;
        }
        return hasMoved;
    }

    /**
     * Adds addresses, which the next {@link #connect} uses, too.
     *
     * @return whether any of them is new, and there is still capacity for it
     */
    boolean addAddresses(List<InetSocketAddress> others) {
        var known = print(addresses);
        var news = others.stream()
                .filter(other -> !known.contains(Addresses.print(other)))
                .toList();
        if (news.isEmpty() || addresses.size() + news.size() > MAX_ADDRESSES) {
            return false;
        }
        addresses = Stream.concat(addresses.stream(), news.stream()).toList();
        return true;
    }

    /** The peer is evidently running, so try to connect now. */
    void peerIsUp() {
        consensus.peerIsUp();
        snapshots.peerIsUp();
    }

    /** Sends a routed message on its lane, or drops it. */
    void send(RoutedMessage routed, Map<Long, Long> nonces) {
        (routed instanceof RoutedMessage.OfSnapshot ? snapshots : consensus).send(routed, nonces);
    }

    /** The meters of a lane, for both directions. */
    PeerMeters meters(Lane lane) {
        return switch (lane) {
            case CONSENSUS -> consensus.meters();
            case SNAPSHOT -> snapshots.meters();
        };
    }

    /** Whether an address has been resolved makes no difference here. */
    private static List<String> print(List<InetSocketAddress> addresses) {
        return addresses.stream().map(Addresses::print).toList();
    }

    /** Ends all streams to the peer and removes its meters. */
    List<Future<?>> close() {

        return List.of(consensus.close(), snapshots.close());
    }
}
