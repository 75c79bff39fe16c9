package io.raftkv.raft.transport;

import static io.raftkv.raft.transport.GrpcTransportConfig.hex;

import io.netty.util.concurrent.Future;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.TransportContext;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peers and the lanes to them: first those in the transport's configuration, later the members of the cluster's
 * configuration. Thread-safe; senders look up a peer without a lock.
 *
 * <p>A server of the cluster that is in neither configuration is also heard and answered while it has a stream open.
 * This server's configuration may be outdated. The other server may then be the leader with the new configuration, or a
 * candidate that is needed for a majority (P 6: servers accept requests of both even if they are not in their latest
 * configuration). Only servers that were members once and have been removed are refused.
 */
final class PeerTable {

    /** The name is part of the log format. */
    private static final Logger log = LoggerFactory.getLogger("io.raftkv.raft.transport.Peers");

    /**
     * How long the lanes of a removed server stay open, because its last messages, which may tell it that it was
     * removed, are sent at about this time.
     */
    private static final long LEAVE_MILLIS = 1_000;

    /** How many unnamed servers are heard: more than are added to a cluster while one of its servers is down. */
    private static final int MAX_UNNAMED = 16;

    private enum State {
        PREPARED,
        STARTED,
        CLOSED
    }

    private final TransportContext context;
    private final ConcurrentMap<Long, PeerLanes> lanes = new ConcurrentHashMap<>();

    // All fields below are guarded by this object's lock.
    private State state = State.PREPARED;
    private Map<Long, String> named = Map.of();
    /** This server's address in the cluster's configuration, or else where it listens; empty if unknown. */
    private String ownAddress;

    /** Peers whose lanes will be closed soon. */
    private final Set<Long> leaving = new HashSet<>();
    /** Peers that were named once and have been removed. */
    private final Set<Long> left = new HashSet<>();
    /** Servers that are heard but not named. */
    private final Set<Long> unnamed = new HashSet<>();

    private LongConsumer onLeft = peer -> {};

    /** Starts with the peers in the transport's configuration. */
    PeerTable(TransportContext context) {
        this.context = context;
        ownAddress = context.config().listenAddresses().stream()
                // Other machines cannot connect to the wildcard address.
                .filter(address -> !address.getAddress().isAnyLocalAddress())
                .map(Addresses::print)
                .collect(Collectors.joining(","));
        context.config().peers().forEach(this::add);
    }

    /** The lanes to a peer; null if the server is not a peer. */
    @Nullable
    PeerLanes find(long peer) {
        return lanes.get(peer);
    }

    /**
     * Starts to connect.
     *
     * @param listener receives the id of each server that is no longer a peer
     */
    synchronized void start(LongConsumer listener) {
        state = State.STARTED;
        onLeft = listener;
        lanes.values().forEach(PeerLanes::connect);
    }

    /**
     * Connects to new peers and to the new addresses of moved ones, and disconnects from removed ones. Cheap if nothing
     * has changed.
     *
     * @param addresses see {@link GrpcTransport#setPeers}
     */
    synchronized void set(Map<Long, String> addresses) {
        if (addresses.isEmpty() || addresses.equals(named) || state == State.CLOSED) {
            return;
        }
        var before = named;
        named = Collections.unmodifiableMap(new TreeMap<>(addresses));
        named.forEach((peer, address) -> {
            if (peer != context.config().self()) {
                keep(peer, address, before.get(peer));
            } else if (!address.isBlank()) {
                ownAddress = address;
            }
        });
        for (long peer : lanes.keySet()) {
            if (!named.containsKey(peer) && !unnamed.contains(peer)) {
                leaveLater(peer);
            }
        }
    }

    /**
     * The lanes to a server that opens a stream, even if it is not named; null if it must be refused.
     *
     * @param address where it says that it listens
     */
    @Nullable
    synchronized PeerLanes hear(long peer, String address) {
        var known = lanes.get(peer);
        if (known == null) {
            return hearUnnamed(peer, address);
        }
        if (unnamed.contains(peer)) {
            leaving.remove(peer);
        }
        tryAlso(known, peer, address);
        return known;
    }

    /** A known peer listens at an address that may be new, because it has moved. */
    private void tryAlso(PeerLanes known, long peer, String address) {
        try {
            if (!address.isBlank() && known.addAddresses(Addresses.parse(address))) {
                log.info(
                        "peer may have moved, trying its address, too peer={} address={}",
                        hex(peer),
                        Addresses.oneLine(address));
                connect(known);
            }
        } catch (IllegalArgumentException invalid) {
            // It can still be reached at the addresses that are known.
        }
    }

    /** A server has closed its last stream. */
    synchronized void silent(long peer) {
        if (unnamed.contains(peer) && state == State.STARTED) {
            leaveLater(peer);
        }
    }

    private @Nullable PeerLanes hearUnnamed(long peer, String address) {
        boolean possible = peer != 0 && peer != context.config().self() && !left.contains(peer);
        if (state != State.STARTED || !possible || unnamed.size() == MAX_UNNAMED) {
            return null;
        }
        List<InetSocketAddress> addresses;
        try {
            addresses = Addresses.parse(address);
        } catch (IllegalArgumentException e) {
            return null; // the server could not be answered
        }
        log.info(
                "accepting messages from a server that is not in this server's configuration yet peer={} address={}",
                hex(peer),
                Addresses.oneLine(address));
        unnamed.add(peer);
        return add(peer, addresses);
    }

    /** See {@link Transport#introduceAgain}. */
    synchronized void introduceAgain() {
        if (state == State.STARTED) {
            lanes.values().forEach(PeerLanes::introduceAgain);
        }
    }

    synchronized boolean isClosed() {
        return state == State.CLOSED;
    }

    /** Closes all lanes, permanently. */
    synchronized List<Future<?>> close() {
        state = State.CLOSED;
        var closed = new ArrayList<Future<?>>();
        lanes.values().forEach(peer -> closed.addAll(peer.close()));
        lanes.clear();
        return closed;
    }

    private void keep(long peer, String address, @Nullable String addressBefore) {
        var known = lanes.get(peer);
        boolean stays = !leaving.remove(peer);
        left.remove(peer);
        unnamed.remove(peer);
        if (known != null && stays && address.equals(addressBefore)) {
            return;
        }
        var addresses = addresses(peer, address);
        if (known == null) {
            log.info("peer added peer={} address={}", hex(peer), address);
            add(peer, addresses);
        } else if (known.moveTo(addresses)) {
            log.info("peer moved peer={} address={}", hex(peer), address);
            connect(known);
        }
    }

    private PeerLanes add(long peer, List<InetSocketAddress> addresses) {
        var added = new PeerLanes(peer, addresses, () -> ownAddressFor(peer), context);
        lanes.put(peer, added);
        connect(added);
        return added;
    }

    private void leaveLater(long peer) {
        if (leaving.add(peer)) {
            var _ = context.loops().next().schedule(() -> leave(peer), LEAVE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * If neither server names the other, at most one of them gives its address. Otherwise, each would keep the other's
     * connection alive for ever.
     */
    private synchronized String ownAddressFor(long peer) {
        return unnamed.contains(peer) ? "" : ownAddress;
    }

    private void connect(PeerLanes peer) {
        if (state == State.STARTED) {
            peer.connect();
        }
    }

    private synchronized void leave(long peer) {
        // The peer may have been named again meanwhile.
        if (state == State.CLOSED || !leaving.remove(peer)) {
            return;
        }
        log.info("peer removed peer={}", hex(peer));
        if (!unnamed.remove(peer)) {
            left.add(peer);
        }
        var closed = lanes.remove(peer);
        if (closed != null) {
            closed.close();
        }
        onLeft.accept(peer);
    }

    /** The addresses of a peer: from {@code text}, or from the transport's configuration if {@code text} is empty. */
    private List<InetSocketAddress> addresses(long peer, String text) {
        if (text.isBlank()) {
            return context.config().peers().getOrDefault(peer, List.of());
        }
        try {
            return Addresses.parse(text);
        } catch (IllegalArgumentException e) {
            log.warn(
                    "cannot connect to peer because its address is invalid peer={} reason=\"{}\"",
                    hex(peer),
                    e.getMessage());
            return List.of();
        }
    }
}
