package io.raftkv.server;

import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.server.api.ResponseHeaders;
import io.raftkv.server.config.ClientLimits;
import io.raftkv.server.config.Retention;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SpaceQuota;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.observe.HealthPage;
import io.raftkv.server.observe.HttpPage;
import io.raftkv.server.observe.ProbePage;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.upkeep.Alarms;
import io.raftkv.server.upkeep.AutoCompaction;
import io.raftkv.server.upkeep.CorruptionCheck;
import io.raftkv.server.upkeep.MemberHealth;
import io.raftkv.server.upkeep.PeerHashes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * This machine's replica of one keyspace, whether the first or a further one: its store, the node that applies the log
 * to it, and the loops that keep it in order. {@link ClientServices} offers it to clients.
 *
 * @param allowance what the machine gives to this replica
 * @param node applies the log to the store
 * @param store contains the applied data
 * @param requests processes requests that concern the data of the whole keyspace
 * @param quota limits the size of the store
 * @param alarms raises and clears the keyspace's alarms
 * @param headers creates the headers of responses
 */
record KeyspaceReplica(
        Allowance allowance,
        RaftNode<KvResult> node,
        MvccStore store,
        ReplicatedStore requests,
        SpaceQuota quota,
        Alarms alarms,
        ResponseHeaders headers) {

    /** Room for requests of the member itself, such as those that end leases, when clients use up their limit and its reserve of a sixteenth. */
    private static final int OWN_REQUESTS = 2_000;

    /** Three members can fill their windows for large proposals, and the leader still accepts small ones. */
    private static final int WINDOWS_PER_LEADER = 4;

    /**
     * The configuration of a node, as far as it is the same for all keyspaces.
     *
     * @param limits those of the keyspace's clients
     */
    static RaftNodeConfig nodeConfig(ServerConfig config, long clusterId, RaftConfig raft, ClientLimits limits) {
        var defaults = RaftNodeConfig.of(clusterId, raft);
        return defaults.withMaxCommandBytes(config.limits().maxRequestBytes())
                .withRequests(
                        (int) Math.min(Integer.MAX_VALUE, limits.maxWaitingRequests() * 17L / 16 + OWN_REQUESTS),
                        defaults.requestTimeout())
                .withPersistEvery(new RaftNodeConfig.PersistEvery(
                        config.logKeeping().persistEntries(), RaftNodeConfig.PersistEvery.DEFAULTS.bytes()));
    }

    /** Starts the node for a store. Adds everything that must be closed to {@code parts}. */
    static RaftNode<KvResult> startNode(RaftNodeConfig config, MvccStore store, Allowance allowance, OpenParts parts) {
        var stateMachine = new KvStateMachine(store, new SecureRandom(), allowance.resultBytes());
        return parts.add(RaftNode.start(config, allowance.environment(), stateMachine, allowance.registry()));
    }

    /**
     * Starts the other parts, once the node takes part in its group.
     *
     * @param clusterId the id by which clients know this keyspace
     * @param quotaBytes the size of the store at which puts are refused; 0 or negative for none
     */
    static KeyspaceReplica open(
            ServerConfig config,
            long clusterId,
            long quotaBytes,
            RaftNode<KvResult> node,
            MvccStore store,
            Allowance allowance,
            OpenParts parts) {
        store.compaction().start(allowance.environment());
        var quota = new SpaceQuota(quotaBytes, store::sizeInBytes, store.compaction());
        var requests = new ReplicatedStore(
                        node,
                        store,
                        new RequestChecker(config.limits().maxTxnOps()),
                        config.limits().maxRequestBytes(),
                        allowance.readers(),
                        quota,
                        allowance.uncommittedBytes() / WINDOWS_PER_LEADER)
                .readableAfter(node.read().handle((index, noLeader) -> null));
        var alarms = new Alarms(requests, store, new CommonLevel(node, requests));
        alarms.register(allowance.registry());
        var retention = config.upkeep().retention();
        if (!retention.equals(Retention.EVERYTHING)) {
            BooleanSupplier isLeader = () -> node.status().role() == RoleName.LEADER;
            parts.run(allowance.chores(), "auto-compaction", new AutoCompaction(retention, isLeader, store, requests));
        }
        var headers = new ResponseHeaders(clusterId, node.status().self(), node::term);
        store.respondWith(headers::at);
        return new KeyspaceReplica(allowance, node, store, requests, quota, alarms, headers);
    }

    /** Without a majority, a member that has crashed cannot apply its log again, and serves only what its store has. */
    static void flushRegularly(Runnable flush, OpenParts parts) {
        parts.repeat("store-flush", Duration.ofMinutes(1), Duration.ofMinutes(1), () -> {
            flush.run();
            return true;
        });
    }

    /** Compares the replicas' data regularly, if the flags ask for it. Returns the check, for other occasions. */
    CorruptionCheck checkForCorruption(ServerConfig config, PeerHashes peers, OpenParts parts) {
        var interval = config.upkeep().corruptCheckTime();
        var check = new CorruptionCheck(node::status, store, requests, peers, alarms, interval);
        if (interval.isPositive()) {
            parts.run(allowance.chores(), "corruption-check", check);
        }
        return check;
    }

    /**
     * The pages {@code /health}, {@code /livez} and {@code /readyz}.
     *
     * @param patience how long a check may take
     * @param troubles the other keyspaces that cannot take writes, with the reasons
     */
    Map<String, HttpPage> healthPages(Duration patience, Supplier<SortedMap<String, String>> troubles) {
        var health = new MemberHealth(node, store);
        var pages = new HashMap<>(ProbePage.pages(health, patience));
        pages.put("/health", new HealthPage(health, patience, troubles));
        return pages;
    }
}
