package io.raftkv.server;

import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.api.KeyspacesService;
import io.raftkv.server.api.RateLimit;
import io.raftkv.server.api.ReplicasService;
import io.raftkv.server.api.ServedKeyspace;
import io.raftkv.server.api.Whereabouts;
import io.raftkv.server.auth.AuthCopy;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.Url;
import io.raftkv.server.keyspace.Launch;
import io.raftkv.server.members.MemberAnnouncement;
import io.raftkv.server.members.MemberDirectory;
import io.raftkv.server.observe.HttpEndpoints;
import io.raftkv.server.rights.AuthState;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.upkeep.KeyspaceMeters;
import io.raftkv.server.upkeep.PeerHashSurvey;
import io.raftkv.server.upkeep.QuotaWatch;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * This machine's replica of a keyspace besides the first. A machine may have hundreds, so its caches, windows and log
 * are small, and it has no thread.
 */
final class FurtherReplica {

    /** Together with the cache of the log, about 1 MiB, which stays in use when the keyspace is idle. */
    private static final StoreLimits STORE_LIMITS =
            new StoreLimits(StoreLimits.DEFAULTS.recordsPerStep(), 512 << 10, 256 << 10);

    private static final long LOG_CACHE_BYTES = 256 << 10;

    /** All keyspaces share the queue to a peer, so none may fill it. */
    private static final long MAX_IN_FLIGHT_BYTES = 4 << 20;

    private static final long MAX_APPEND_BYTES = 256 << 10;
    static final long MAX_UNCOMMITTED_BYTES = 8 << 20;

    /** The log is shortened when it has grown by this much. */
    private static final long PERSIST_BYTES = 16 << 20;

    private static final long MAX_RETAINED_ENTRIES = 1_000;

    /** The journal is forced in place of these segments, so they need no preallocation. */
    private static final StorageOptions SEGMENTS = new StorageOptions(4 << 20, 1);

    private static final long MAX_HELD_LOG_BYTES = 256 << 20;

    /** How long the size of the store is watched after a write. Longer than a cleared alarm stays cleared. */
    private static final Duration QUOTA_WINDOW = Duration.ofSeconds(5);

    private final ThisMachine machine;
    private final ServerConfig config;
    private final Whereabouts whereabouts;
    private final String name;
    private final long group;
    private final long self;
    private final long clusterId;
    private final boolean copiesAuth;
    private final OpenParts parts;
    private final Duration requestTimeout;
    private final KeyspaceReplica replica;
    private final RateLimit rateLimit;
    private final AfterWrites quotaWatch;

    /**
     * Starts the node and its upkeep, without limits until {@link #follow}. Adds everything that must be closed to
     * {@code parts}.
     *
     * @param onWrite is called after each write to the store
     */
    FurtherReplica(
            ThisMachine machine,
            Whereabouts whereabouts,
            Launch launch,
            OrderedStore data,
            Allowance allowance,
            Runnable onWrite,
            OpenParts parts) {
        this.machine = machine;
        this.config = machine.config();
        this.whereabouts = whereabouts;
        this.name = launch.keyspace().name();
        this.group = launch.keyspace().group();
        this.self = launch.replica().server();
        this.clusterId = whereabouts.clusterIdOf(launch.keyspace());
        this.copiesAuth = launch.keyspace().copiesAuth();
        this.parts = parts;
        var nodeConfig = nodeConfig(launch);
        this.requestTimeout = nodeConfig.requestTimeout();
        var store = new MvccStore(data, STORE_LIMITS);
        parts.add(store.compaction());
        var node = KeyspaceReplica.startNode(nodeConfig, store, allowance, parts);
        this.replica = KeyspaceReplica.open(config, clusterId, 0, node, store, allowance, parts);
        this.rateLimit = parts.add(
                new RateLimit(allowance.environment(), machine.meters().registry(), name));
        var watch = new QuotaWatch(store, replica.quota(), replica.alarms(), self, name);
        this.quotaWatch = parts.add(new AfterWrites(allowance.chores(), "quota", watch, QUOTA_WINDOW, null));
        store.onWrite(() -> {
            quotaWatch.written();
            onWrite.run();
        });
        parts.add(machine.discovery().offerHashes(clusterId, self, replica.requests()::hashOnceApplied));
        replica.checkForCorruption(config, new PeerHashSurvey(clusterId, this::otherMachines, machine.peers()), parts);
    }

    private RaftNodeConfig nodeConfig(Launch launch) {
        var raft = RaftConfig.of(self, launch.configuration())
                .withTimers(config.timers().electionTimeout(), heartbeatInterval())
                .withRetainedEntries(Math.min(config.logKeeping().retainedEntries(), MAX_RETAINED_ENTRIES))
                .withWindows(new RaftConfig.Windows(
                        MAX_APPEND_BYTES,
                        RaftConfig.Windows.DEFAULTS.maxInflightMessages(),
                        MAX_IN_FLIGHT_BYTES,
                        Math.max(MAX_UNCOMMITTED_BYTES, 2L * config.limits().maxRequestBytes()),
                        LOG_CACHE_BYTES));
        var usual = RaftNodeConfig.Snapshots.DEFAULTS;
        return KeyspaceReplica.nodeConfig(
                        config,
                        machine.identity().clusterId(),
                        raft,
                        config.clientConnections().limits().ofOneKeyspace())
                .withStorage(SEGMENTS)
                .withPersistEvery(
                        new RaftNodeConfig.PersistEvery(config.logKeeping().persistEntries(), PERSIST_BYTES))
                .withSnapshots(new RaftNodeConfig.Snapshots(
                        usual.chunkBytes(),
                        MAX_IN_FLIGHT_BYTES,
                        usual.bytesPerSecond(),
                        usual.giveUpAfter(),
                        MAX_HELD_LOG_BYTES));
    }

    /**
     * Takes over the keyspace's rate and quota. Does not block.
     *
     * @param isCurrent false if the catalog may be from before a restart. Its quota is then not enforced, because the
     *     store may have outgrown it rightfully, and the alarm would stop the puts at all replicas
     */
    void follow(Catalog catalog, boolean isCurrent) {
        var keyspace = catalog.keyspace(group);
        if (keyspace == null) {
            return;
        }
        rateLimit.setRate(catalog.rateOf(group));
        long quotaBytes = keyspace.quotaBytes() > 0
                ? keyspace.quotaBytes()
                : config.upkeep().quotaBytes();
        if (isCurrent && Math.max(0, quotaBytes) != replica.quota().bytes()) {
            replica.quota().resize(quotaBytes);
            quotaWatch.written(); // the store may be larger than the new quota
        }
    }

    /** Each active keyspace sends its own heartbeats, so they are as rare as the flags permit. */
    private Duration heartbeatInterval() {
        return config.timers().electionTimeout().dividedBy(5);
    }

    private Collection<Url> otherMachines() {
        return replica.node().status().configuration().addresses().entrySet().stream()
                .filter(member -> member.getKey() != self)
                .flatMap(member -> whereabouts.peerUrlsOf(RaftHost.hostAt(member.getValue())).stream())
                .toList();
    }

    KeyspaceReplica replica() {
        return replica;
    }

    RaftNode<?> node() {
        return replica.node();
    }

    /**
     * Opens the services for clients, and tells the keyspace where they are. May be called once.
     *
     * @param first has the machines, and the users that the keyspace may have to copy
     */
    ServedKeyspace openServices(FirstReplica first) {
        var urls = config.keyspaces().advertisedFor(name, config.client().advertise(), whereabouts::isMachine);
        var announcement = new MemberAnnouncement(
                replica.requests(), self, machine.identity().name(), urls);
        parts.retry("announcement", Duration.ofSeconds(1), announcement::attempt);
        var members = new MemberDirectory(replica.node(), replica.requests(), Map.of());
        var services = new ClientServices(
                        config,
                        replica,
                        machine.tokens().forKeyspace(clusterId),
                        firstUsers(first.replica().store()::auth),
                        parts)
                .open(
                        List.of(
                                new ReplicasService(name, members, first.directory(), replica.store()),
                                KeyspacesService.of(name)),
                        () -> false,
                        first.authentication());
        var calls = new LongAdder();
        parts.add(new KeyspaceMeters(
                machine.meters().registry(), name, replica.node(), replica.store(), replica.quota(), calls));
        return new ServedKeyspace(
                name,
                clusterId,
                replica.node()::status,
                services.stream().map(rateLimit::on).toList(),
                new HttpEndpoints(replica.healthPages(requestTimeout, TreeMap::new)),
                calls);
    }

    /** Copies the users without waiting for a client, so that later changes in the first keyspace have no effect here. */
    private AuthCopy firstUsers(Supplier<AuthState> firstAuth) {
        if (!copiesAuth) {
            return AuthCopy.NONE;
        }
        var copy = AuthCopy.of(firstAuth, replica.store(), replica.requests());
        parts.retry("auth-copy", Duration.ofSeconds(1), () -> {
            copy.ensure().handle((copied, failure) -> copied).join();
            return copy.isMissing();
        });
        return copy;
    }
}
