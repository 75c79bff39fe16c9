package io.raftkv.server;

import io.raftkv.client.ctl.Commit;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.node.TraceFile;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.GrpcTransport;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.ListenException;
import io.raftkv.server.api.ClientPorts;
import io.raftkv.server.api.PeerDiscoveryService;
import io.raftkv.server.api.WaitingPorts;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.config.Retention;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.faults.AdjustableClock;
import io.raftkv.server.faults.ClockPage;
import io.raftkv.server.kv.AnswerMemory;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SpaceQuota;
import io.raftkv.server.members.Admission;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.members.Enlistment;
import io.raftkv.server.members.Enrolment;
import io.raftkv.server.members.Handover;
import io.raftkv.server.members.Member;
import io.raftkv.server.members.MemberAnnouncement;
import io.raftkv.server.members.MemberChanges;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.members.MemberIds;
import io.raftkv.server.members.MemberRemovedException;
import io.raftkv.server.members.PeerClient;
import io.raftkv.server.members.PeerUrlWatch;
import io.raftkv.server.members.RemovalWatch;
import io.raftkv.server.members.RetirementWatch;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.observe.HealthPage;
import io.raftkv.server.observe.HttpEndpoints;
import io.raftkv.server.observe.HttpPage;
import io.raftkv.server.observe.Meters;
import io.raftkv.server.observe.MetricsPage;
import io.raftkv.server.observe.ProbePage;
import io.raftkv.server.observe.Version;
import io.raftkv.server.observe.VersionPage;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.RequestText;
import io.raftkv.server.store.rocksdb.RocksStore;
import io.raftkv.server.upkeep.Alarms;
import io.raftkv.server.upkeep.AutoCompaction;
import io.raftkv.server.upkeep.CertificateExpiry;
import io.raftkv.server.upkeep.CorruptionCheck;
import io.raftkv.server.upkeep.DiskUse;
import io.raftkv.server.upkeep.FreeSpaceWatch;
import io.raftkv.server.upkeep.InitialCorruptCheck;
import io.raftkv.server.upkeep.MemberHealth;
import io.raftkv.server.upkeep.PeerHashSurvey;
import io.raftkv.server.upkeep.QuotaWatch;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One server. Starts its parts, from the disk up to the client ports, and stops them in reverse order.
 *
 * <p>{@code <data-dir>/raft} holds the log, {@code <data-dir>/store} the keys and values that result from applying it.
 */
public final class KvServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(KvServer.class);

    /** The one Raft group of this server. */
    private static final long GROUP = 1;

    /**
     * The maximum size of a message between members: the largest request that any member may have accepted, plus what a
     * leader sends at once. It does not depend on this member's flags, because a request accepted under a larger {@code
     * --max-request-bytes} still has to reach every member.
     */
    private static final int MAX_PEER_MESSAGE_BYTES = Math.toIntExact(
            ServerConfig.Limits.LARGEST_REQUEST_BYTES + RaftConfig.Windows.DEFAULTS.maxAppendBytes() + (1 << 20));

    /** The maximum amount of data queued for one peer. */
    private static final long MAX_QUEUED_BYTES_PER_PEER = 64L << 20;

    /** The cache is always full. Older entries are rarely needed, and then come from the operating system's cache. */
    private static final long LOG_CACHE_BYTES = 8L << 20;

    /** Room for requests of the member itself, such as those that end leases, when clients use up their limit. */
    private static final int OWN_REQUESTS = 2_000;

    /** There are at most two files. */
    private static final long MAX_TRACE_FILE_BYTES = 32L << 20;

    private final OpenParts parts;
    private final RaftNode<KvResult> node;
    private final ClusterIdentity identity;
    private final CompletionStage<Void> removal;
    private final Handover handover;

    private KvServer(
            OpenParts parts,
            RaftNode<KvResult> node,
            ClusterIdentity identity,
            CompletionStage<Void> removal,
            Handover handover) {
        this.parts = parts;
        this.node = node;
        this.identity = identity;
        this.removal = removal;
        this.handover = handover;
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
        var parts = new OpenParts();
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

    private static KvServer open(ServerConfig config, LongSupplier clock, OpenParts parts) {
        var certificateExpiry = new CertificateExpiry(config);
        parts.repeat("certificate-expiry", Duration.ZERO, Duration.ofDays(1), certificateExpiry::look);
        var tokens = Tokens.of(config.auth().tokens());
        var monitoring = new Monitoring(config, parts);
        var peerClient = new PeerClient(config.peerSecurity());
        var waitingPorts = parts.add(new WaitingPorts(config));
        var enrolment = new Enrolment(config, peerClient, waitingPorts::show);
        if (!enrolment.hasData()) {
            enrolment.checkFounder();
            // Checked before the peer port is used, because the user may have to choose other ports.
            ClientPorts.check(config);
        }
        var identity = enrolment.identify();
        var meters = parts.add(new Meters(Version.own(), Commit.id()));
        var readers = parts.add(readers());

        var disk = NioDisk.open(config.dataDir().resolve("raft"));
        var rocks = parts.add(RocksStore.open(config.dataDir().resolve("store")));
        var store = new MvccStore(rocks);
        parts.add(store.compaction());

        var discovery = new PeerDiscoveryService(identity, clock);
        var transport = parts.add(new GrpcTransport(
                transportConfig(config, identity)
                        .withSecurity(config.peerSecurity())
                        .withServices(List.of(discovery)),
                meters.registry()));
        var founders = enrolment.askFounders(identity);
        if (founders != null) {
            discovery.found();
        }
        enrolment.noteParticipants(identity, disk, store.memberAttributes());
        var environment = new SystemEnvironment(config.name(), disk, transport, clock)
                .withHeadStart(config.timers().headStart())
                .observedBy(trace(config, parts));
        var nodeConfig = nodeConfig(config, identity);
        var answers = AnswerMemory.ofThisProcess();
        answers.register(meters.registry());
        var stateMachine = new KvStateMachine(store, new SecureRandom(), answers.maxBytes() / 2);
        var node = parts.add(RaftNode.start(nodeConfig, environment, stateMachine, meters.registry()));
        if (founders != null) {
            founders.await(node.participation(), waitingPorts::show);
        }
        enrolment.started(identity);
        store.compaction().start(environment);
        parts.run(environment, "free-space", new FreeSpaceWatch(rocks, node));
        // Without a majority, a member that has crashed cannot apply its log again. Only its store can be recovered.
        parts.repeat("store-flush", Duration.ofMinutes(1), Duration.ofMinutes(1), () -> {
            rocks.flushIfThereIsRoom();
            return true;
        });

        var quota = new SpaceQuota(config.upkeep().quotaBytes(), store::sizeInBytes);
        var replicated = new ReplicatedStore(
                        node,
                        store,
                        new RequestChecker(config.limits().maxTxnOps()),
                        config.limits().maxRequestBytes(),
                        readers,
                        quota)
                .readableAfter(node.read().handle((index, noLeader) -> null));
        var alarms = new Alarms(replicated, store, new CommonLevel(node, replicated));
        parts.run(environment, "quota", new QuotaWatch(store, quota, alarms, identity.memberId()));
        var retention = config.upkeep().retention();
        if (!retention.equals(Retention.EVERYTHING)) {
            BooleanSupplier isLeader = () -> node.status().role() == RoleName.LEADER;
            parts.run(environment, "auto-compaction", new AutoCompaction(retention, isLeader, store, replicated));
        }
        var replica = new Replica(environment, node, store, replicated, alarms, answers);
        var announcement =
                new MemberAnnouncement(replicated, identity, config.client().advertise());
        parts.repeat("announcement", Duration.ZERO, Duration.ofSeconds(1), announcement::attempt);
        var directory = new MemberDirectory(node, replicated, identity.founderNames());
        var changes = new MemberChanges(
                node,
                directory,
                replicated,
                new MemberIds(identity.clusterId(), new SecureRandom()),
                config.limits().maxLearners(),
                config.limits().memberSafety());
        var enlistment = new Enlistment(directory, changes, replicated);
        discovery.open(node::status, directory, enlistment, replicated::hashOnceApplied);
        discovery.open(new Admission(
                config, identity, enlistment, peerClient, () -> store.auth().isEnabled()));
        var removalWatch = new RemovalWatch(node, directory, identity, peerClient);
        var halfATimeout = config.timers().electionTimeout().dividedBy(2);
        parts.repeat("removal-watch", halfATimeout, halfATimeout, removalWatch::look);

        var handover = new Handover(node, clock, config.timers().electionTimeout());
        var retirementWatch = new RetirementWatch(node, store, handover, clock);
        retirementWatch.start();
        var urlWatch = new PeerUrlWatch(
                node, config.peer().advertise(), config.peer().listen(), transport::reachedAt, peerClient, changes);
        parts.repeat("peer-url-watch", PeerUrlWatch.BETWEEN_LOOKS, PeerUrlWatch.BETWEEN_LOOKS, urlWatch::look);
        new DiskUse(config.dataDir())
                .register(meters.registry(), store, config.upkeep().quotaBytes());
        certificateExpiry.register(meters.registry());
        alarms.register(meters.registry());
        var services = new ClientServices(config, identity, replica, tokens, parts)
                .open(directory, changes, retirementWatch::isRetiring, meters);
        var checkTime = config.upkeep().corruptCheckTime();
        var hashes = new PeerHashSurvey(node, identity, peerClient);
        var corruptionCheck = new CorruptionCheck(node::status, store, replicated, hashes, alarms, checkTime);
        if (checkTime.isPositive()) {
            parts.run(environment, "corruption-check", corruptionCheck);
        }
        if (config.upkeep().initialCorruptCheck()) {
            InitialCorruptCheck.run(corruptionCheck, replicated, identity);
        }
        waitingPorts.close();
        var ports = parts.add(ClientPorts.open(
                config,
                services,
                new HttpEndpoints(pages(new MemberHealth(node, store), nodeConfig.requestTimeout(), meters, clock)),
                monitoring.start(meters, node, peerClient, clock)));
        Practice.begin(config, ports, parts);
        logStart(config, identity, node);
        return new KvServer(parts, node, identity, removalWatch.removal(), handover);
    }

    private static StepObserver trace(ServerConfig config, OpenParts parts) {
        var file = config.traceFile();
        if (file == null) {
            return StepObserver.NONE;
        }
        try {
            return parts.add(TraceFile.open(file, MAX_TRACE_FILE_BYTES, new RequestText())
                    .named(config.name()));
        } catch (IOException e) {
            throw new StartRefusedException("--trace-file " + file + ": cannot write it: " + FileTrouble.reason(e), e);
        }
    }

    /** The identity of this server and of its cluster. */
    public ClusterIdentity identity() {
        return identity;
    }

    /**
     * Completes exceptionally if the server has failed and can no longer be trusted, for example after a disk error.
     */
    public CompletionStage<Void> failure() {
        return node.failure();
    }

    /** Completes when the server has processed a request, with an exception if there is no leader. */
    CompletableFuture<?> ping() {
        return node.read();
    }

    /**
     * Completes when the server learns that it was removed from the cluster. It is harmless then, but should be closed.
     */
    public CompletionStage<Void> removal() {
        return removal;
    }

    /**
     * Transfers the leadership if this server leads, accepts no new requests, waits for open requests, and closes all
     * parts. Blocks for some seconds at most.
     */
    @Override
    public void close() {
        handover.run();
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

    private static Map<String, HttpPage> pages(
            MemberHealth health, Duration requestTimeout, Meters meters, LongSupplier clock) {
        var pages = new HashMap<String, HttpPage>(Map.of(
                "/health", new HealthPage(health, requestTimeout),
                "/version", new VersionPage(Version.API, Version.own(), Commit.id()),
                "/metrics", new MetricsPage(meters)));
        pages.putAll(ProbePage.pages(health, requestTimeout));
        if (clock instanceof AdjustableClock adjustable) {
            pages.put(ClockPage.PATH, new ClockPage(adjustable));
        }
        return pages;
    }

    /** Reads sometimes block on the disk, so there are more threads than cores. */
    private static ExecutorService readers() {
        int threads = 2 * Math.max(2, Runtime.getRuntime().availableProcessors());
        return Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().name("read-", 0).daemon().factory());
    }

    private static RaftNodeConfig nodeConfig(ServerConfig config, ClusterIdentity identity) {
        var keeping = config.logKeeping();
        var usual = RaftConfig.Windows.DEFAULTS;
        var raft = RaftConfig.of(identity.memberId(), identity.firstConfiguration())
                .withTimers(config.timers().electionTimeout(), config.timers().heartbeatInterval())
                .withWindows(new RaftConfig.Windows(
                        usual.maxAppendBytes(),
                        usual.maxInflightMessages(),
                        usual.maxInflightBytes(),
                        usual.maxUncommittedBytes(),
                        LOG_CACHE_BYTES))
                .withRetainedEntries(keeping.retainedEntries());
        var defaults = RaftNodeConfig.of(identity.clusterId(), raft);
        return defaults.withAddresses(identity.addresses(config))
                .withMaxCommandBytes(config.limits().maxRequestBytes())
                .withRequests(
                        config.clientConnections().limits().maxWaitingRequests() + OWN_REQUESTS,
                        defaults.requestTimeout())
                .withPersistEvery(new RaftNodeConfig.PersistEvery(
                        keeping.persistEntries(), RaftNodeConfig.PersistEvery.DEFAULTS.bytes()));
    }

    /** The map of peers is empty, because the node takes their addresses from the Raft configuration. */
    private static GrpcTransportConfig transportConfig(ServerConfig config, ClusterIdentity identity) {
        var listen = config.peer().listen().stream()
                .map(url -> url.resolve("--listen-peer-urls"))
                .toList();
        return GrpcTransportConfig.of(identity.clusterId(), GROUP, identity.memberId(), listen, Map.of())
                .withLimits(MAX_PEER_MESSAGE_BYTES, MAX_QUEUED_BYTES_PER_PEER);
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
        var members = current.isEmpty() ? identity.members().stream().map(Member::id) : current.stream();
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
