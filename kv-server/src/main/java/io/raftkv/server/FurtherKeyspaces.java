package io.raftkv.server;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.SystemEnvironment;
import io.raftkv.server.api.Forwarder;
import io.raftkv.server.api.KeyspacesService;
import io.raftkv.server.api.LocalKeyspaces;
import io.raftkv.server.api.ObservedCalls;
import io.raftkv.server.api.Routes;
import io.raftkv.server.api.Whereabouts;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.keyspace.ControlPlane;
import io.raftkv.server.keyspace.ControlSettings;
import io.raftkv.server.keyspace.KeyspaceAdmin;
import io.raftkv.server.keyspace.Launch;
import io.raftkv.server.members.Handover;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.watch.WatchMemory;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * The keyspaces besides the first, as far as they concern this machine: the routes to them, the control plane, and what
 * their replicas share. Opens no file and keeps no thread while the catalog lists none.
 */
final class FurtherKeyspaces {

    private static final long RESULT_BYTES =
            Math.max(16L << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final int MAX_WAITING_PASSWORDS = 50;

    private static final long MAX_WAKE_MILLIS = 500;

    private static final int PROCESSORS = Math.max(2, Runtime.getRuntime().availableProcessors());

    private final ThisMachine machine;
    private final FirstReplica first;
    private final LocalKeyspaces local;
    private final ObservedCalls observer;
    private final Whereabouts whereabouts;
    private final Executor readers = ThreadShare.pool("keyspace-read", 2 * PROCESSORS);
    private final Executor passwords = ThreadShare.pool("keyspace-password", Math.max(1, PROCESSORS / 4));

    private final WatchMemory watches = new WatchMemory(Runtime.getRuntime().maxMemory() / 16);
    private final Routes routes;
    private final HostedReplicas replicas;
    private final ControlPlane control;
    private final ReplicaHealth health;
    private final KeyspacesService service;

    /** Guarded by this object's lock, like the next field. */
    private final Set<FurtherReplica> running = new HashSet<>();

    /** Whether this machine has caught up with the catalog since its start, or has found that it cannot. */
    private boolean hasTriedToCatchUp;

    /**
     * Begins to follow the catalog. Adds everything that must be closed to {@code parts}.
     *
     * @param local is offered the replicas of this machine
     * @param observer sees the calls of their clients
     * @throws io.raftkv.raft.storage.StorageException if the data of the replicas exists, but cannot be used
     */
    FurtherKeyspaces(
            ThisMachine machine, FirstReplica first, LocalKeyspaces local, ObservedCalls observer, OpenParts parts) {
        this.machine = machine;
        this.first = first;
        this.local = local;
        this.observer = observer;
        var config = machine.config();
        var settings = config.keyspaces();
        var catalog = first.withCatalog();
        this.whereabouts = new Whereabouts(machine.identity(), config.client().advertise(), catalog);
        if (!settings.domain().isEmpty()) {
            whereabouts.learnHosts().join();
            parts.repeat("machine-hosts", Duration.ofSeconds(1), Duration.ofSeconds(1), () -> {
                whereabouts.learnHosts().join();
                return true;
            });
        }
        var forwarder = parts.add(new Forwarder(
                whereabouts,
                machine.peers().channels(),
                local,
                config.timers().electionTimeout().multipliedBy(3)));
        forwarder.register(machine.meters().registry());
        catalog.store().onCatalogChange(forwarder::forgetFormerMachines); // the controller records each removal
        this.routes = new Routes(settings.domain(), whereabouts, local, forwarder, observer);

        var environment = new SystemEnvironment(
                        config.name() + "/keyspaces",
                        first.replica().allowance().environment().disk(), // each replica gets its own instead
                        machine.transport(),
                        machine.clock())
                .withSharedThreads();
        this.replicas = parts.add(new HostedReplicas(machine, environment, this::open));
        var prepared =
                new PreparedStores(replicas::rocks, catalog, config.limits().maxRequestBytes());
        replicas.openIfExists().forEach(prepared::discardUnlessListed);
        this.health = new ReplicaHealth(machine, catalog, whereabouts);
        parts.add(health.include(Catalog.FIRST_NAME, first.replica()));
        var admin = new KeyspaceAdmin(catalog, health);
        this.service = new KeyspacesService(admin, prepared);
        machine.discovery().open(admin, health);
        catalog.store().onCatalogChange(this::passOnSettings);
        var unused = catalog.node().read().whenComplete((index, noLeader) -> caughtUp());
        this.control = parts.add(ControlPlane.start(
                environment,
                catalog,
                replicas,
                ControlSettings.DEFAULTS
                        .withFailureDomain(settings.failureDomain())
                        .withReplaceAfter(settings.replaceAfter())));
    }

    private synchronized void caughtUp() {
        hasTriedToCatchUp = true;
        passOnSettings();
    }

    private synchronized void passOnSettings() {
        running.forEach(this::passOnSettings);
    }

    private synchronized void passOnSettings(FurtherReplica replica) {
        replica.follow(first.replica().store().catalog(), hasTriedToCatchUp);
    }

    private synchronized void enrol(FurtherReplica replica) {
        running.add(replica);
        passOnSettings(replica);
    }

    private synchronized void dismiss(FurtherReplica replica) {
        running.remove(replica);
    }

    private RaftNode<?> open(
            Launch launch,
            Environment hosted,
            Environment chores,
            OrderedStore store,
            Runnable onWrite,
            OpenParts parts) {
        var allowance = new Allowance(
                hosted,
                chores,
                new ThreadShare(readers, PROCESSORS, Integer.MAX_VALUE), // the limit on calls bounds its queue
                new ThreadShare(passwords, 1, MAX_WAITING_PASSWORDS),
                RESULT_BYTES,
                FurtherReplica.MAX_UNCOMMITTED_BYTES,
                watches,
                new CompositeMeterRegistry()); // records nothing; see KeyspaceMeters
        var replica = new FurtherReplica(machine, whereabouts, launch, store, allowance, onWrite, parts);
        enrol(replica);
        parts.add(() -> dismiss(replica));
        parts.add(health.include(launch.keyspace().name(), replica.replica()));
        parts.add(local.serve(replica.openServices(first), observer));
        return replica.node();
    }

    /** Lets operators manage the keyspaces. */
    KeyspacesService service() {
        return service;
    }

    ReplicaHealth health() {
        return health;
    }

    Routes routes() {
        return routes;
    }

    /** Completes exceptionally if the storage that the replicas share has failed. */
    CompletionStage<Void> failure() {
        return replicas.failure();
    }

    /** Stops following the catalog, and transfers all leaderships, including that of the first keyspace, at once. */
    void handOver() {
        control.close();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var node : replicas.nodes()) {
                if (node.status().role() == RoleName.LEADER) {
                    threads.execute(() -> handOver(node));
                }
            }
            first.handover().run();
        }
    }

    /** A read first wakes the node, because a resting one does not know when it has last heard from its followers. */
    private void handOver(RaftNode<?> node) {
        var timers = machine.config().timers();
        node.read()
                .handle((index, failure) -> index)
                .completeOnTimeout(0L, MAX_WAKE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
        new Handover(node, machine.clock(), timers.electionTimeout()).run();
    }
}
