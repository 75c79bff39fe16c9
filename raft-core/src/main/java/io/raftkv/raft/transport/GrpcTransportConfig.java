package io.raftkv.raft.transport;

import static io.raftkv.raft.core.Invariants.require;

import io.grpc.BindableService;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.PeerChannels;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The configuration of a {@link GrpcTransport}.
 *
 * @param clusterId id of the cluster, the same on all its servers; messages of other clusters are refused
 * @param groupId id of the Raft group within the servers
 * @param self id of this server, not 0
 * @param listenAddresses where peers reach this server; at least one, with resolved hosts
 * @param peers the other servers and their addresses, until {@link GrpcTransport#setPeers} is called. Several addresses
 *     are tried in turn. An unresolved address is looked up before each attempt to connect, so a peer is found again
 *     after its name has moved. The JVM caches lookups, by default for 30 s, and for 10 s if the name was unknown; see
 *     the security properties {@code networkaddress.cache.ttl} and {@code networkaddress.cache.negative.ttl}
 * @param maxMessageBytes size limit for one message on the wire, the same on all servers. A node sends smaller
 *     batches and snapshot chunks if necessary, and refuses commands that do not fit
 * @param maxQueuedBytesPerPeer how many bytes of messages may wait for one peer's connection; further messages are
 *     dropped. A message of any size is accepted if the queue is empty
 * @param maxQueuedSnapshotBytesPerPeer the same limit for snapshot messages, which have their own connection
 * @param minBackoff shortest delay before connecting again; it doubles after each failure
 * @param maxBackoff longest delay before connecting again; keep it short, because an election may wait for the
 *     connection
 * @param security how connections are secured, the same on all servers
 * @param services other services for servers on {@code listenAddresses}; clients use {@link PeerChannels}. They are
 *     called by the threads that carry heartbeats, so they must not block, but use their own threads
 */
public record GrpcTransportConfig(
        long clusterId,
        long groupId,
        long self,
        List<InetSocketAddress> listenAddresses,
        Map<Long, List<InetSocketAddress>> peers,
        int maxMessageBytes,
        long maxQueuedBytesPerPeer,
        long maxQueuedSnapshotBytesPerPeer,
        Duration minBackoff,
        Duration maxBackoff,
        PeerSecurity security,
        List<BindableService> services) {

    /**
     * Checks all values and copies the collections.
     *
     * @throws IllegalArgumentException with the field, its value and the valid range
     */
    public GrpcTransportConfig {
        require(self != 0, "self", self, "a server id other than 0");
        require(!listenAddresses.isEmpty(), "listenAddresses", listenAddresses, "at least one address");
        for (var address : listenAddresses) {
            require(!address.isUnresolved(), "listenAddresses", address, "an address whose host name can be resolved");
        }
        for (var peer : peers.entrySet()) {
            long id = peer.getKey();
            require(id != 0 && id != self, "peers", hex(id), "ids of other servers, neither 0 nor this server's own");
            require(
                    !peer.getValue().isEmpty(),
                    "peers",
                    hex(id) + " at " + peer.getValue(),
                    "at least one address each");
        }
        require(maxMessageBytes > 0, "maxMessageBytes", maxMessageBytes, "positive");
        require(maxQueuedBytesPerPeer > 0, "maxQueuedBytesPerPeer", maxQueuedBytesPerPeer, "positive");
        require(
                maxQueuedSnapshotBytesPerPeer > 0,
                "maxQueuedSnapshotBytesPerPeer",
                maxQueuedSnapshotBytesPerPeer,
                "positive");
        require(minBackoff.toNanos() > 0, "minBackoff", minBackoff, "positive");
        require(maxBackoff.compareTo(minBackoff) >= 0, "maxBackoff", maxBackoff, "at least minBackoff, " + minBackoff);
        listenAddresses = List.copyOf(listenAddresses);
        peers = Map.copyOf(peers);
        services = List.copyOf(services);
    }

    /**
     * Defaults for a local network: messages of up to 16 MiB, queues of 64 MiB for messages and 16 MiB for snapshots
     * per peer, 50 ms to 1 s between attempts to connect, and no TLS.
     */
    public static GrpcTransportConfig of(
            long clusterId,
            long groupId,
            long self,
            List<InetSocketAddress> listenAddresses,
            Map<Long, List<InetSocketAddress>> peers) {
        return new GrpcTransportConfig(
                clusterId,
                groupId,
                self,
                listenAddresses,
                peers,
                16 << 20,
                64 << 20,
                16 << 20,
                Duration.ofMillis(50),
                Duration.ofSeconds(1),
                new PeerSecurity.Plaintext(),
                List.of());
    }

    /** This configuration with other size limits, except the one for queued snapshot messages. */
    public GrpcTransportConfig withLimits(int newMaxMessageBytes, long newMaxQueuedBytesPerPeer) {
        return with(draft -> {
            draft.maxMessageBytes = newMaxMessageBytes;
            draft.maxQueuedBytesPerPeer = newMaxQueuedBytesPerPeer;
        });
    }

    /** This configuration with other delays between attempts to connect. */
    public GrpcTransportConfig withBackoff(Duration newMinBackoff, Duration newMaxBackoff) {
        return with(draft -> {
            draft.minBackoff = newMinBackoff;
            draft.maxBackoff = newMaxBackoff;
        });
    }

    /** This configuration with another way to secure connections. */
    public GrpcTransportConfig withSecurity(PeerSecurity newSecurity) {
        return with(draft -> draft.security = newSecurity);
    }

    /** This configuration with other services beside the transport. */
    public GrpcTransportConfig withServices(List<BindableService> newServices) {
        return with(draft -> draft.services = newServices);
    }

    /** How many bytes may wait for one peer on this lane. */
    long maxQueuedBytes(Lane lane) {
        return switch (lane) {
            case CONSENSUS -> maxQueuedBytesPerPeer;
            case SNAPSHOT -> maxQueuedSnapshotBytesPerPeer;
        };
    }

    /** An id as operators see it. */
    static String hex(long id) {
        return Long.toHexString(id);
    }

    /** The settings that a {@code with} method can change. */
    private final class Draft {
        int maxMessageBytes = maxMessageBytes();
        long maxQueuedBytesPerPeer = maxQueuedBytesPerPeer();
        Duration minBackoff = minBackoff();
        Duration maxBackoff = maxBackoff();
        PeerSecurity security = security();
        List<BindableService> services = services();
    }

    private GrpcTransportConfig with(Consumer<Draft> change) {
        var draft = new Draft();
        change.accept(draft);
        return new GrpcTransportConfig(
                clusterId,
                groupId,
                self,
                listenAddresses,
                peers,
                draft.maxMessageBytes,
                draft.maxQueuedBytesPerPeer,
                maxQueuedSnapshotBytesPerPeer,
                draft.minBackoff,
                draft.maxBackoff,
                draft.security,
                draft.services);
    }
}
