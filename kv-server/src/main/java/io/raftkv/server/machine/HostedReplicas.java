package io.raftkv.server.machine;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.Scheduler;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.backup.restore.StoreRestore;
import io.raftkv.server.config.KeyspaceInLog;
import io.raftkv.server.keyspace.Launch;
import io.raftkv.server.keyspace.LocalReplicas;
import io.raftkv.server.keyspace.NamedEnvironment;
import io.raftkv.server.lifecycle.Lifecycle;
import io.raftkv.server.lifecycle.SharedScheduler;
import io.raftkv.server.maintenance.DiskUse;
import io.raftkv.server.members.FormerData;
import io.raftkv.server.members.WalDirectory;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.rocksdb.DamageListener;
import io.raftkv.server.store.rocksdb.SharedRocks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This machine's replicas of the keyspaces besides the first. {@code <data-dir>/keyspaces/raft} holds their logs and
 * the journal, {@code <data-dir>/keyspaces/store} their keys and values. Both are created with the first replica.
 *
 * <p>Only one thread at a time may change the replicas.
 */
final class HostedReplicas implements LocalReplicas, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HostedReplicas.class);

    private static final int CLOSING_THREADS = 64;

    /** Starts the parts of a replica. */
    @FunctionalInterface
    interface Opener {
        /**
         * Returns the node, and adds everything that must be closed to {@code parts}.
         *
         * @param hosted the environment for the node
         * @param checks runs regular checks
         */
        RaftNode<?> open(Launch launch, Environment hosted, Scheduler checks, OrderedStore store, Lifecycle parts);
    }

    /** What the replicas share, and the parts that {@link #close} closes after them. */
    private record Shared(RaftHost host, SharedRocks rocks, SharedScheduler checks, Lifecycle parts) {}

    private final ThisMachine machine;
    private final Environment environment;
    private final Opener opener;
    private final Path directory;
    private final Map<Replica, Lifecycle> running = new HashMap<>();
    private final Map<Replica, RaftNode<?>> nodes = new ConcurrentHashMap<>();

    /** Replicas with data that do not run. Any of them may be the only one of its keyspace. */
    private final Set<Replica> stopped = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private volatile @Nullable Shared shared;
    private boolean isClosed;

    /**
     * Opens nothing yet.
     *
     * @param environment its loops share their threads
     */
    HostedReplicas(ThisMachine machine, Environment environment, Opener opener) {
        this.machine = machine;
        this.environment = environment;
        this.opener = opener;
        this.directory = machine.config().dataDir().resolve("keyspaces");
    }

    /**
     * Recovers the shared storage, if this machine has ever had a replica. If it is damaged, no replica can run, and it is
     * moved aside: the first keyspace goes on, and the cluster replaces those that have a majority elsewhere.
     *
     * @return the ids of the stores that were {@linkplain PreparedStores prepared} before
     * @throws StorageException if it cannot be used for another reason
     */
    List<Long> openIfExists() {
        try {
            return Files.exists(directory)
                    ? open().rocks().ids().headSet(0L).stream().toList()
                    : List.of();
        } catch (StorageException e) {
            if (!e.isLostData()) {
                throw e;
            }
            Path aside = FormerData.moveKeyspacesAside(machine.config().dataDir());
            LOG.error(
                    "the storage of the keyspaces is damaged, and was moved aside; the cluster replaces its replicas. If kvctl"
                            + " keyspace list shows one without a majority, use kvutl recover --save on that directory to={} cause={}",
                    aside,
                    withoutAdvice(e));
            return List.of();
        }
    }

    /** The advice to rebuild the member is for damage of the first keyspace. */
    private static String withoutAdvice(StorageException damage) {
        return String.valueOf(damage.getMessage()).replaceFirst("(\\. Rebuild |; stop this server).*", "");
    }

    /** The database of all stores. Any thread may call it. */
    SharedRocks rocks() {
        return open().rocks();
    }

    private synchronized Shared open() {
        if (isClosed) {
            throw new CancellationException("the server is stopping");
        }
        if (shared == null) {
            var parts = new Lifecycle();
            try {
                shared = open(parts);
            } catch (RuntimeException | Error e) {
                parts.close();
                throw e;
            }
        }
        return shared;
    }

    private Shared open(Lifecycle parts) {
        var config = HostConfig.of(
                        machine.identity().clusterId(), machine.identity().memberId())
                .withElectionTimeout(machine.config().timers().electionTimeout());
        var rocks = parts.add(SharedRocks.open(directory.resolve("store")));
        rocks.watchForDamage(new DamageListener(
                this::areReplaceable,
                damage -> fail(new StorageException(
                        withoutAdvice(damage) + ". The next start checks it, and moves it aside if necessary",
                        damage))));
        var host = parts.add(
                RaftHost.open(config, environment, WalDirectory.open(machine.config(), WalDirectory.KEYSPACES)));
        stopped.addAll(host.replicas());
        var _ = host.failure().whenComplete((none, cause) -> fail(cause));
        var checks = parts.add(new SharedScheduler(environment));
        ThisMachine.followFreeSpace(rocks::followFreeSpace, parts);
        ThisMachine.flushRegularly(rocks::flushIfSpaceAllows, parts);
        new DiskUse(machine.config().dataDir())
                .registerKeyspaces(machine.meters().registry());
        return new Shared(host, rocks, checks, parts);
    }

    private boolean areReplaceable() {
        return shared != null && stopped.isEmpty() && nodes.values().stream().allMatch(ThisMachine::isReplaceable);
    }

    private void fail(Throwable failed) {
        var cause = RaftNode.causeOf(failed);
        if (!failure.isDone()) {
            LOG.error(
                    "the storage of the keyspaces failed; fix the cause, then restart this server. cause={}",
                    cause.getMessage());
            failure.completeExceptionally(cause);
        }
    }

    @Override
    public List<Replica> list() {
        return shared == null ? List.of() : shared.host().replicas();
    }

    @Override
    public boolean has(Replica replica) {
        return shared != null
                && shared.host().has(replica)
                && shared.rocks().ids().contains(replica.server());
    }

    @Override
    public boolean hasFormerStorage() {
        try {
            return !FormerData.withKeyspaces(machine.config().dataDir()).isEmpty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The store is created last and deleted first, so {@link #list} finds every replica by its directory. */
    @Override
    public void create(Replica replica) {
        var storage = open();
        storage.host().create(replica);
        try (var store = storage.rocks().store(replica.server())) {
            store.flush();
        }
    }

    /** The store gets its id last, so an interruption leaves it for the next attempt. */
    @Override
    public boolean adopt(Launch initialMember) {
        var storage = shared;
        long origin = initialMember.keyspace().origin();
        if (storage == null || !storage.rocks().ids().contains(origin)) {
            return false;
        }
        storage.host().create(initialMember.replica(), StoreRestore.logStart(initialMember.configuration()));
        return storage.rocks().rename(origin, initialMember.replica().server());
    }

    @Override
    public RaftNode<?> start(Launch launch) {
        var storage = open();
        var replica = launch.replica();
        var parts = new Lifecycle();
        String outer = KeyspaceInLog.enter(launch.keyspace().name()); // a replica logs before its loops run
        try {
            var hosted = launch.environment(storage.host().environmentOf(replica));
            var store = parts.add(storage.rocks().store(replica.server()));
            var node = opener.open(
                    launch,
                    hosted,
                    NamedEnvironment.of(storage.checks(), launch.keyspace().name()),
                    store,
                    parts);
            var _ = node.failure().whenComplete((none, cause) -> {
                if (isOfTheDisk(RaftNode.causeOf(cause), storage.rocks()) || hasLostWrites(replica)) {
                    fail(cause);
                }
            });
            running.put(replica, parts);
            nodes.put(replica, node);
            stopped.remove(replica);
            return node;
        } catch (RuntimeException | Error e) {
            parts.close();
            throw e;
        } finally {
            KeyspaceInLog.enter(outer);
        }
    }

    /** Such a replica must not be replaced, so the server stops until the operator has decided. */
    private boolean hasLostWrites(Replica replica) {
        return Files.exists(directory.resolve("raft/replicas/" + replica).resolve(MarkerFile.LOST_WRITES.name()));
    }

    /** Whether the file system or RocksDB has reported an error. Wrong contents with a right checksum concern only one replica. */
    private static boolean isOfTheDisk(Throwable failure, SharedRocks rocks) {
        return failure instanceof StorageException ofStorage
                && failure.getCause() != null
                && !(failure.getCause() instanceof InvalidProtocolBufferException)
                && (!ofStorage.isLostData() || rocks.hasFailed());
    }

    @Override
    public void stop(Replica replica) {
        if (nodes.containsKey(replica)) {
            stopped.add(replica);
        }
        nodes.remove(replica);
        var parts = running.remove(replica);
        if (parts != null) {
            parts.close();
        }
    }

    @Override
    public void delete(Replica replica) {
        if (hasLostWrites(replica)) {
            throw new StorageException("it has writes that the other replicas have lost");
        }
        stopped.remove(replica);
        if (shared != null) {
            shared.rocks().delete(replica.server());
            shared.host().delete(replica);
        }
    }

    @Override
    public long roomBytes() {
        return Math.max(0, DiskBudget.of(machine.config().dataDir()).bytesForNewData());
    }

    /** The nodes that have been started and not stopped. Any thread may call it. */
    Collection<RaftNode<?>> nodes() {
        return nodes.values();
    }

    /** Completes exceptionally if the journal or the disk has failed. The process should then end. */
    CompletionStage<Void> failure() {
        return failure;
    }

    /**
     * Stops many replicas at the same time, because each waits for the disk. It uses platform threads, because virtual ones that
     * load the same classes can block all carriers for good.
     */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        stopped.addAll(nodes.keySet());
        nodes.clear();
        try (var threads = Executors.newFixedThreadPool(CLOSING_THREADS)) {
            running.values().forEach(parts -> threads.execute(parts::close));
        }
        if (shared != null) {
            shared.parts().close();
        }
    }
}
