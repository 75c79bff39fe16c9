package io.raftkv.server.machine;

import io.grpc.BindableService;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.server.api.PeerDiscoveryService;
import io.raftkv.server.api.admission.ObservedCalls;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.lifecycle.Lifecycle;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.observe.Meters;
import io.raftkv.server.replica.ReplicaResources;
import io.raftkv.server.replica.ReplicaSettings;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server has once, however many keyspaces it carries.
 *
 * @param identity this machine as a member of the first keyspace
 * @param clock monotonic nanoseconds
 * @param transport carries the messages of all Raft groups
 * @param discovery answers the requests of other machines outside of Raft
 * @param peers sends such requests
 * @param tokens prove the identity of the first keyspace's clients
 * @param observer sees the calls of all clients
 */
public record ThisMachine(
        ServerConfig config,
        ClusterIdentity identity,
        LongSupplier clock,
        Meters meters,
        GrpcTransport transport,
        PeerDiscoveryService discovery,
        PeerClient peers,
        Tokens tokens,
        ObservedCalls observer) {

    private static final Logger LOG = LoggerFactory.getLogger(ThisMachine.class);

    /**
     * The maximum size of a message between members: the largest request that any member may have accepted, plus what a
     * leader sends at once. It does not depend on this member's flags, because a request accepted under a larger {@code
     * --max-request-bytes} still has to reach every member.
     */
    private static final int MAX_PEER_MESSAGE_BYTES = Math.toIntExact(
            RequestLimits.LARGEST_REQUEST_BYTES + RaftConfig.Windows.DEFAULTS.maxAppendBytes() + (1 << 20));

    /** The maximum amount of data queued for one peer. */
    private static final long MAX_QUEUED_BYTES_PER_PEER = 64L << 20;

    /**
     * Prepares the transport; the node of the first keyspace starts it.
     *
     * @param services further services of the peer port
     */
    public static GrpcTransport transport(
            ServerConfig config,
            ClusterIdentity identity,
            PeerClient peers,
            List<BindableService> services,
            Meters meters) {
        var listen = config.peer().listen().stream()
                .map(url -> url.resolve("--listen-peer-urls"))
                .toList();
        // The map of peers is empty, because the node takes their addresses from the Raft configuration.
        var transport = peers.channels()
                .newTransport(
                        GrpcTransportConfig.of(
                                        identity.clusterId(),
                                        Catalog.FIRST_GROUP,
                                        identity.memberId(),
                                        listen,
                                        Map.of())
                                .withLimits(MAX_PEER_MESSAGE_BYTES, MAX_QUEUED_BYTES_PER_PEER)
                                .withServices(services),
                        meters.registry(),
                        config.name());
        // Others may send messages for a replica before this machine has heard of it. They will repeat them.
        transport.onRoutedMessage(early -> {});
        return transport;
    }

    /** Starts the node of a replica, which its lifecycle closes. */
    static RaftNode<KvResult> startNode(
            ReplicaSettings settings, ReplicaResources resources, Environment environment, MvccStore store) {
        var stateMachine = new KvStateMachine(store, resources.random(), resources.resultBytes());
        return resources
                .lifecycle()
                .add(RaftNode.start(settings.node(), environment, stateMachine, resources.registry()));
    }

    /**
     * Flushes the store every minute. Without a majority, a member that has crashed cannot apply its log again, and serves only
     * what its store has.
     */
    static void flushRegularly(Runnable flush, Lifecycle parts) {
        parts.repeatBlocking("store-flush", Duration.ofMinutes(1), Duration.ofMinutes(1), () -> {
            flush.run();
            return true;
        });
    }

    /** Lets a store follow the free space each second, on a thread of its own. Closing waits for a merge that it has begun. */
    static void followFreeSpace(Runnable follow, Lifecycle parts) {
        var thread = parts.add(Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name("free-space").factory()));
        parts.add(thread::shutdownNow);
        Runnable logged = () -> {
            try {
                follow.run();
            } catch (RuntimeException e) {
                LOG.warn("could not adapt the store to the free disk space, will try again cause={}", e.getMessage());
            }
        };
        var _ = thread.scheduleWithFixedDelay(logged, 0, 1, TimeUnit.SECONDS);
    }

    /** Whether the other voters of a node are a majority without it, or it has not yet learned of any. */
    static boolean isReplaceable(RaftNode<?> node) {
        var status = node.status();
        return status.configuration().voters().isEmpty()
                || status.configuration().isMajority(id -> id != status.self());
    }
}
