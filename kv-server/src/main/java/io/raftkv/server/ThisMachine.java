package io.raftkv.server;

import io.grpc.BindableService;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.server.api.PeerDiscoveryService;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.observe.Meters;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * What a server has once, however many keyspaces it carries.
 *
 * @param identity this machine as a member of the first keyspace
 * @param clock monotonic nanoseconds
 * @param transport carries the messages of all Raft groups
 * @param discovery answers the requests of other machines outside of Raft
 * @param peers sends such requests
 * @param tokens prove the identity of the first keyspace's clients
 */
record ThisMachine(
        ServerConfig config,
        ClusterIdentity identity,
        LongSupplier clock,
        Meters meters,
        GrpcTransport transport,
        PeerDiscoveryService discovery,
        PeerClient peers,
        Tokens tokens) {

    /**
     * The maximum size of a message between members: the largest request that any member may have accepted, plus what a
     * leader sends at once. It does not depend on this member's flags, because a request accepted under a larger {@code
     * --max-request-bytes} still has to reach every member.
     */
    private static final int MAX_PEER_MESSAGE_BYTES = Math.toIntExact(
            ServerConfig.Limits.LARGEST_REQUEST_BYTES + RaftConfig.Windows.DEFAULTS.maxAppendBytes() + (1 << 20));

    /** The maximum amount of data queued for one peer. */
    private static final long MAX_QUEUED_BYTES_PER_PEER = 64L << 20;

    /**
     * Prepares the transport; the node of the first keyspace starts it.
     *
     * @param services further services of the peer port
     */
    static GrpcTransport transport(
            ServerConfig config, ClusterIdentity identity, List<BindableService> services, Meters meters) {
        var listen = config.peer().listen().stream()
                .map(url -> url.resolve("--listen-peer-urls"))
                .toList();
        // The map of peers is empty, because the node takes their addresses from the Raft configuration.
        var transport = new GrpcTransport(
                GrpcTransportConfig.of(identity.clusterId(), Catalog.FIRST_GROUP, identity.memberId(), listen, Map.of())
                        .withLimits(MAX_PEER_MESSAGE_BYTES, MAX_QUEUED_BYTES_PER_PEER)
                        .withSecurity(config.peerSecurity())
                        .withServices(services),
                meters.registry());
        // Others may send messages for a replica before this machine has heard of it. They will repeat them.
        transport.onFreight(early -> {});
        return transport;
    }
}
