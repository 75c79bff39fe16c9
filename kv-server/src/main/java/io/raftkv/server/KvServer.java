package io.raftkv.server;

import io.raftkv.client.internal.Commit;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.ListenException;
import io.raftkv.server.api.PeerDiscoveryService;
import io.raftkv.server.api.port.ClientPorts;
import io.raftkv.server.api.port.WaitingPorts;
import io.raftkv.server.api.route.Diversions;
import io.raftkv.server.api.route.ForwardingService;
import io.raftkv.server.api.route.LocalKeyspaces;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.config.LogOutput;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.faults.AdjustableClock;
import io.raftkv.server.faults.ClockPage;
import io.raftkv.server.lifecycle.Lifecycle;
import io.raftkv.server.lifecycle.ThreadShare;
import io.raftkv.server.machine.FirstMember;
import io.raftkv.server.machine.FurtherKeyspaces;
import io.raftkv.server.machine.Monitoring;
import io.raftkv.server.machine.ThisMachine;
import io.raftkv.server.maintenance.CertificateExpiry;
import io.raftkv.server.maintenance.HeapReturn;
import io.raftkv.server.members.Bootstrap;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.ClusterMember;
import io.raftkv.server.members.MemberRemovedException;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.members.WalDirectory;
import io.raftkv.server.observe.HttpEndpoints;
import io.raftkv.server.observe.Meters;
import io.raftkv.server.observe.MetricsPage;
import io.raftkv.server.observe.Version;
import io.raftkv.server.observe.VersionPage;
import io.raftkv.server.recovery.ForcedCluster;
import io.raftkv.server.recovery.StoppedMember;
import io.raftkv.server.replica.Replica;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server. Starts its parts, from the disk up to the client ports, and stops them in reverse order.
 *
 * <p>{@link ThisMachine} is what a server has once. It is a {@link FirstMember}, and may host replicas of {@link
 * FurtherKeyspaces}.
 */
public final class KvServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KvServer.class);

    private final Lifecycle parts;
    private final ClusterIdentity identity;
    private final FirstMember first;
    private final FurtherKeyspaces further;
    private final MemoryBudget budget;
    private final CompletionStage<Void> failure;

    private KvServer(
            Lifecycle parts,
            ClusterIdentity identity,
            FirstMember first,
            FurtherKeyspaces further,
            MemoryBudget budget) {
        this.parts = parts;
        this.identity = identity;
        this.first = first;
        this.further = further;
        this.budget = budget;
        this.failure = either(first.failure(), further.failure());
    }

    /**
     * Starts a server. When this method returns, the server takes part in its cluster and accepts clients.
     *
     * @throws StartRefusedException if a port or the data directory cannot be used, with the reason; or if the server
     *     cannot find out which member it is
     * @throws MemberRemovedException if this member was removed from the cluster
     */
    public static KvServer start(ServerConfig config) {
        return start(config, clockOf(config));
    }

    /**
     * Starts a server whose timers use the given clock.
     *
     * @param clock monotonic nanoseconds; called by many threads
     * @throws StartRefusedException if a port or the data directory cannot be used, with the reason; or if the server
     *     cannot find out which member it is
     * @throws MemberRemovedException if this member was removed from the cluster
     */
    public static KvServer start(ServerConfig config, LongSupplier clock) {
        var parts = new Lifecycle();
        try {
            return open(config, clock, parts);
        } catch (StorageException e) {
            parts.close();
            throw new StartRefusedException(String.valueOf(e.getMessage()), e);
        } catch (ListenException e) {
            parts.close();
            throw peerPortRefused(e);
        } catch (RuntimeException | Error e) {
            parts.close();
            throw e;
        }
    }

    private static KvServer open(ServerConfig config, LongSupplier clock, Lifecycle parts) {
        var certificateExpiry = new CertificateExpiry(config);
        parts.repeatBlocking("certificate-expiry", Duration.ZERO, Duration.ofDays(1), certificateExpiry::look);
        parts.repeatBlocking("tls-files", Duration.ofMinutes(1), Duration.ofMinutes(1), certificateExpiry::checkFiles);
        parts.repeatBlocking(
                "heap-return", HeapReturn.BETWEEN_LOOKS, HeapReturn.BETWEEN_LOOKS, HeapReturn.ofThisProcess()::look);
        var tokens = Tokens.of(config.auth().tokens());
        var monitoring = new Monitoring(config, parts);
        var peerClient = new PeerClient(config);
        if (config.peerTls().allowsPlaintext()) {
            LOG.warn(
                    "the peer port also accepts plain text, without a certificate; when all members have certificates, change"
                            + " this URL to https:// peerUrls={}",
                    config.peer().listen());
        }
        var waitingPorts = parts.add(new WaitingPorts(config));
        requireAccess(config.dataDir());
        WalDirectory.check(config);
        ForcedCluster.prepare(config, peerClient, waitingPorts::show);
        var bootstrap = new Bootstrap(config, peerClient, waitingPorts::show);
        if (!bootstrap.hasData()) {
            bootstrap.checkInitialMember();
            // Checked before the peer port is used, because the user may have to choose other ports.
            ClientPorts.check(config);
        }
        RocksStore.loadLibrary(); // before Netty, which would create a mistyped temporary directory
        var identity = bootstrap.identify(); // fixes the members for good, so what can be refused comes first
        var meters = parts.add(new Meters(Version.own(), Commit.id()));
        certificateExpiry.register(meters.registry());
        LogOutput.register(meters.registry());
        var discovery = new PeerDiscoveryService(identity, clock);
        var local = new LocalKeyspaces(config.clientConnections().limits());
        var budget = parts.add(MemoryBudget.ofThisProcess());
        budget.register(meters.registry());
        var forwarding = new ForwardingService(local, budget, () -> ThreadShare.pool("forwarded", 1));
        var transport =
                parts.add(ThisMachine.transport(config, identity, peerClient, List.of(discovery, forwarding), meters));
        var machine = new ThisMachine(
                config, identity, clock, meters, transport, discovery, peerClient, tokens, monitoring.observer(meters));

        var first = new FirstMember(machine, bootstrap, waitingPorts, parts);
        var node = first.replica().node();
        first.checkForCorruption();
        monitoring.watchPeers(machine, node);
        var further = new FurtherKeyspaces(machine, first, local, budget, parts);
        var routes = further.routes(first.serve(further.service(), pages(first, further, machine)));
        parts.add(further.shareLeaseTimesOfFirst());
        waitingPorts.close();
        var ports = parts.add(ClientPorts.open(config, routes, budget));
        ports.register(meters.registry());
        parts.repeatBlocking("diversions", Diversions.INTERVAL, Diversions.INTERVAL, () -> {
            ports.setServing(!routes.updateDiversions());
            return true;
        });
        logStart(config, identity, node);
        return new KvServer(parts, identity, first, further, budget);
    }

    /** Data that this user may not read would look as if it were missing. */
    private static void requireAccess(Path dataDir) {
        try {
            StoppedMember.requireAccess(dataDir, AccessMode.READ, AccessMode.WRITE);
        } catch (AccessDeniedException denied) {
            throw new StartRefusedException(
                    "the server's user may not read and write " + denied.getFile()
                            + ". Start the server as the owner of its data, or give all of " + dataDir
                            + " to this user (chown -R)",
                    denied);
        } catch (IOException other) {
            LOG.debug("could not check the permissions; opening the data will name the cause", other);
        }
    }

    /** Fails with the same exception as the first of them that fails. */
    private static CompletionStage<Void> either(CompletionStage<Void> one, CompletionStage<Void> other) {
        var failure = new CompletableFuture<Void>();
        for (var stage : List.of(one, other)) {
            var _ = stage.whenComplete((none, cause) -> failure.completeExceptionally(cause));
        }
        return failure;
    }

    /** The identity of this server and of its cluster. */
    public ClusterIdentity identity() {
        return identity;
    }

    /**
     * Completes exceptionally if the server has failed and can no longer be trusted, for example after a disk error.
     */
    public CompletionStage<Void> failure() {
        return failure;
    }

    /** For tests that need a server which is short of memory. */
    MemoryBudget budget() {
        return budget;
    }

    /** The replica of the first keyspace, for tests. */
    Replica replica() {
        return first.replica();
    }

    /** Completes when the server has processed a request, with an exception if there is no leader. */
    CompletableFuture<?> ping() {
        return first.replica().node().read();
    }

    /**
     * Completes when the server learns that it was removed from the cluster. It is harmless then, but should be closed.
     */
    public CompletionStage<Void> removal() {
        return first.removal();
    }

    /**
     * Transfers the leaderships that this server has, accepts no new requests, waits for open requests, and closes all
     * parts. Blocks for some seconds at most.
     */
    @Override
    public void close() {
        further.transferLeadership();
        parts.close();
    }

    private static LongSupplier clockOf(ServerConfig config) {
        if (config.faultInjection() == ServerConfig.FaultInjection.DISABLED) {
            return System::nanoTime;
        }
        LOG.warn(
                "FAULT INJECTION IS ENABLED: anyone who can reach {} can set this server's clock with POST {}; for"
                        + " tests only",
                config.client().listen(),
                ClockPage.PATH);
        return new AdjustableClock(System::nanoTime);
    }

    private static HttpEndpoints pages(FirstMember first, FurtherKeyspaces further, ThisMachine machine) {
        var health = further.health();
        var pages = new HashMap<>(first.replica().healthPages(health::troubles));
        pages.put("/version", new VersionPage(Version.API, Version.own(), Commit.id()));
        pages.put("/metrics", new MetricsPage(machine.meters(), further::isRoot));
        machine.meters().beforeEachScrape(health::updateMeters);
        if (machine.clock() instanceof AdjustableClock adjustable) {
            pages.put(ClockPage.PATH, new ClockPage(adjustable));
        }
        return new HttpEndpoints(pages);
    }

    private static StartRefusedException peerPortRefused(ListenException e) {
        return String.valueOf(e.getMessage()).contains("in use")
                ? new StartRefusedException(
                        "port " + e.address().getPort()
                                + " is in use (--listen-peer-urls): stop the program that uses it, or choose another"
                                + " port",
                        e)
                : new StartRefusedException("--listen-peer-urls: " + e.getMessage(), e);
    }

    private static void logStart(ServerConfig config, ClusterIdentity identity, RaftNode<?> node) {
        // The identity has the members at the first start. A member that has just joined knows only those.
        var current = node.status().configuration().members();
        var members = current.isEmpty() ? identity.members().stream().map(ClusterMember::id) : current.stream();
        LOG.info(
                "server started name={} member={} cluster={} members={} clientUrls={} peerUrls={} dataDir={}"
                        + " version={} commit={}",
                config.name(),
                identity.hexMemberId(),
                identity.hexClusterId(),
                members.map(Long::toHexString).toList(),
                config.client().listen(),
                config.peer().listen(),
                config.dataDir().toAbsolutePath().normalize(),
                Version.own(),
                Commit.id());
    }
}
