package io.raftkv.server;

import io.grpc.BindableService;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.raft.node.TraceFile;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.server.api.Authentication;
import io.raftkv.server.api.ClusterService;
import io.raftkv.server.api.KeyspacesService;
import io.raftkv.server.api.WaitingPorts;
import io.raftkv.server.auth.AuthCopy;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.keyspace.FirstKeyspace;
import io.raftkv.server.members.Admission;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.members.Enlistment;
import io.raftkv.server.members.Enrolment;
import io.raftkv.server.members.Handover;
import io.raftkv.server.members.MemberAnnouncement;
import io.raftkv.server.members.MemberChanges;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.members.MemberIds;
import io.raftkv.server.members.PeerUrlWatch;
import io.raftkv.server.members.PeerUrls;
import io.raftkv.server.members.RemovalWatch;
import io.raftkv.server.members.RetirementWatch;
import io.raftkv.server.observe.HttpPage;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.RequestText;
import io.raftkv.server.store.rocksdb.RocksStore;
import io.raftkv.server.upkeep.DiskUse;
import io.raftkv.server.upkeep.FreeSpaceWatch;
import io.raftkv.server.upkeep.InitialCorruptCheck;
import io.raftkv.server.upkeep.PeerHashSurvey;
import io.raftkv.server.upkeep.QuotaWatch;
import io.raftkv.server.watch.WatchMemory;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * This machine's replica of the keyspace that every cluster has. The members of that keyspace are the cluster's
 * machines, and it has its own files and threads.
 *
 * <p>{@code <data-dir>/raft} holds the log, {@code <data-dir>/store} the keys and values that result from applying it.
 */
final class FirstReplica {

    /** The cache is always full. Older entries are rarely needed, and then come from the operating system's cache. */
    private static final long LOG_CACHE_BYTES = 8L << 20;

    /** There are at most two files. */
    private static final long MAX_TRACE_FILE_BYTES = 32L << 20;

    /** Further logins are refused. Clients would give up before these are checked. */
    private static final int MAX_WAITING_PASSWORDS = 200;

    private final ThisMachine machine;
    private final ServerConfig config;
    private final ClusterIdentity identity;
    private final OpenParts parts;
    private final Duration requestTimeout;
    private final KeyspaceReplica replica;
    private final MemberDirectory directory;
    private final MemberChanges changes;
    private final Handover handover;
    private final RemovalWatch removalWatch;
    private final RetirementWatch retirementWatch;
    private final ClientServices clientServices;

    /**
     * Opens the data and takes part in the cluster. At the first start, waits for the other founders. Adds everything
     * that must be closed to {@code parts}.
     *
     * @param waitingPorts tell clients what the server is waiting for
     */
    FirstReplica(ThisMachine machine, Enrolment enrolment, WaitingPorts waitingPorts, OpenParts parts) {
        this.machine = machine;
        this.config = machine.config();
        this.identity = machine.identity();
        this.parts = parts;
        var nodeConfig = nodeConfig();
        this.requestTimeout = nodeConfig.requestTimeout();
        this.replica = openReplica(nodeConfig, enrolment, waitingPorts);
        var node = replica.node();
        this.directory = new MemberDirectory(node, replica.requests(), identity.founderNames());
        this.changes = new MemberChanges(
                node,
                directory,
                replica.requests(),
                new CommonLevel(node, replica.requests()),
                new MemberIds(identity.clusterId(), new SecureRandom()),
                config.limits().maxLearners(),
                config.limits().memberSafety());
        this.handover = new Handover(node, machine.clock(), config.timers().electionTimeout());
        this.removalWatch = new RemovalWatch(node, directory, identity, machine.peers());
        this.retirementWatch = new RetirementWatch(node, replica.store(), handover, machine.clock());
        this.clientServices = new ClientServices(config, replica, machine.tokens(), AuthCopy.NONE, parts);
        followMembers();
    }

    private RaftNodeConfig nodeConfig() {
        var usual = RaftConfig.Windows.DEFAULTS;
        var raft = RaftConfig.of(identity.memberId(), identity.firstConfiguration())
                .withTimers(config.timers().electionTimeout(), config.timers().heartbeatInterval())
                .withRetainedEntries(config.logKeeping().retainedEntries())
                .withWindows(new RaftConfig.Windows(
                        usual.maxAppendBytes(),
                        usual.maxInflightMessages(),
                        usual.maxInflightBytes(),
                        usual.maxUncommittedBytes(),
                        LOG_CACHE_BYTES));
        return KeyspaceReplica.nodeConfig(
                        config,
                        identity.clusterId(),
                        raft,
                        config.clientConnections().limits())
                .withAddresses(identity.addresses(config));
    }

    private KeyspaceReplica openReplica(RaftNodeConfig nodeConfig, Enrolment enrolment, WaitingPorts waitingPorts) {
        var readers = parts.add(readers());
        var disk = NioDisk.open(config.dataDir().resolve("raft"));
        var rocks = parts.add(RocksStore.open(config.dataDir().resolve("store")));
        var store = new MvccStore(rocks);
        parts.add(store.compaction());

        var founders = enrolment.askFounders(identity);
        if (founders != null) {
            machine.discovery().found();
        }
        enrolment.noteParticipants(identity, disk, store.memberAttributes());
        var allowance = allowance(disk, readers);
        var node = KeyspaceReplica.startNode(nodeConfig, store, allowance, parts);
        if (founders != null) {
            founders.await(node.participation(), waitingPorts::show);
        }
        enrolment.started(identity);

        long quotaBytes = config.upkeep().quotaBytes();
        var opened = KeyspaceReplica.open(config, identity.clusterId(), quotaBytes, node, store, allowance, parts);
        parts.run(
                allowance.chores(),
                "quota",
                new QuotaWatch(store, opened.quota(), opened.alarms(), identity.memberId()));
        parts.run(allowance.chores(), "free-space", new FreeSpaceWatch(rocks::followFreeSpace, List.of(node)));
        KeyspaceReplica.flushRegularly(rocks::flushIfThereIsRoom, parts);
        new DiskUse(config.dataDir()).register(allowance.registry(), store, quotaBytes);
        return opened;
    }

    private Allowance allowance(Disk disk, Executor readers) {
        var environment = new SystemEnvironment(config.name(), disk, machine.transport(), machine.clock())
                .withHeadStart(config.timers().headStart())
                .observedBy(trace(config, parts));
        var registry = machine.meters().registry();

        var passwords = passwordThreads();
        parts.add(passwords::shutdownNow);
        return new Allowance(
                environment,
                environment,
                readers,
                passwords,
                Runtime.getRuntime().maxMemory() / 8,
                RaftConfig.Windows.DEFAULTS.maxUncommittedBytes(),
                WatchMemory.unlimited(),
                registry);
    }

    /** Announces this member, answers other servers, and notices changes that concern this member. */
    private void followMembers() {
        var node = replica.node();
        var announcement = new MemberAnnouncement(
                replica.requests(),
                identity.memberId(),
                identity.name(),
                config.client().advertise());
        parts.repeat("announcement", Duration.ZERO, Duration.ofSeconds(1), announcement::attempt);
        var enlistment = new Enlistment(directory, changes, replica.requests());
        machine.discovery().open(node::status, directory, enlistment, replica.requests()::hashOnceApplied);
        machine.discovery()
                .open(new Admission(
                        config,
                        identity,
                        enlistment,
                        machine.peers(),
                        () -> replica.store().auth().isEnabled()));
        var halfATimeout = config.timers().electionTimeout().dividedBy(2);
        parts.repeat("removal-watch", halfATimeout, halfATimeout, removalWatch::look);
        retirementWatch.start();
        var urlWatch = new PeerUrlWatch(
                node,
                config.peer().advertise(),
                config.peer().listen(),
                machine.transport()::reachedAt,
                machine.peers(),
                changes);
        parts.repeat("peer-url-watch", PeerUrlWatch.BETWEEN_LOOKS, PeerUrlWatch.BETWEEN_LOOKS, urlWatch::look);
    }

    /** Opens the services for clients. May be called once. */
    List<BindableService> openServices(KeyspacesService keyspaces) {
        var cluster = new ClusterService(directory, changes, replica.store());
        return clientServices.open(List.of(cluster, keyspaces), retirementWatch::isRetiring, authentication());
    }

    /** Checks callers against the users of the first keyspace. */
    Authentication authentication() {
        return clientServices.authentication();
    }

    /**
     * Begins to compare the data with that of the other members, as far as the flags ask for it.
     *
     * @throws StartRefusedException if they ask for it at the start, and it differs
     */
    void checkForCorruption() {
        var hashes = new PeerHashSurvey(
                identity.clusterId(),
                () -> PeerUrls.except(
                        identity.memberId(),
                        replica.node().status().configuration().addresses()),
                machine.peers());
        var corruptionCheck = replica.checkForCorruption(config, hashes, parts);
        if (config.upkeep().initialCorruptCheck()) {
            InitialCorruptCheck.run(corruptionCheck, replica.requests(), identity);
        }
    }

    /** This replica as the control plane sees it. */
    FirstKeyspace withCatalog() {
        return new FirstKeyspace(replica.node(), replica.store(), replica.requests());
    }

    KeyspaceReplica replica() {
        return replica;
    }

    /** The cluster's machines. */
    MemberDirectory directory() {
        return directory;
    }

    /** See {@link KeyspaceReplica#healthPages}. */
    Map<String, HttpPage> healthPages(Supplier<SortedMap<String, String>> troubles) {
        return replica.healthPages(requestTimeout, troubles);
    }

    Handover handover() {
        return handover;
    }

    /** Completes when this machine learns that it was removed from the cluster. */
    CompletionStage<Void> removal() {
        return removalWatch.removal();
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

    /** Reads sometimes block on the disk, so there are more threads than cores. */
    private static ExecutorService readers() {
        int threads = 2 * Math.max(2, Runtime.getRuntime().availableProcessors());
        return Executors.newFixedThreadPool(
                threads, Thread.ofPlatform().name("read-", 0).daemon().factory());
    }

    /** Half of the processors stay free for other work, no matter how many clients log in. */
    private static ExecutorService passwordThreads() {
        int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING_PASSWORDS),
                Thread.ofPlatform().name("password-", 0).daemon().factory());
    }
}
