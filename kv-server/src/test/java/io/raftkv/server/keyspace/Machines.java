package io.raftkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.client.proto.raftkv.AddKeyspaceRequest;
import io.raftkv.client.proto.raftkv.KeyspaceStatus;
import io.raftkv.client.proto.raftkv.KeyspaceStatusRequest;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.catalog.Assignment;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Simulated machines with ids from 1, which are also their names. Each keyspace counts its commands. */
final class Machines {
    static final Duration REPLACE_AFTER = Duration.ofSeconds(20);

    private static final long CLUSTER = 0xC0;
    private static final ControlSettings SETTINGS = new ControlSettings("", REPLACE_AFTER, Duration.ofSeconds(3));

    final Simulation simulation;
    final SimulatedCluster<KvResult> cluster;
    private final Map<Long, Site> sites = new TreeMap<>();

    /** How often the loops of the control planes have run. */
    long turns;

    Machines(long seed, int count) {
        simulation = new Simulation(seed);
        cluster = new SimulatedCluster<>(
                simulation,
                count,
                new Trace(0),
                (id, disk) -> sites.computeIfAbsent(id, Site::new).recover());
        sites.values().forEach(Site::open);
        await(cluster.node(1).read());
    }

    Site site(long id) {
        return sites.get(id);
    }

    void restart(long id) {
        if (!cluster.isRunning(id)) {
            cluster.restart(id);
            site(id).open();
        }
    }

    /** The running machine that knows the most. */
    private Site informed() {
        return sites.values().stream()
                .filter(site -> cluster.isRunning(site.id))
                .max(Comparator.comparingLong(site -> site.store.state().appliedIndex()))
                .orElseThrow();
    }

    Catalog catalog() {
        return informed().store.catalog();
    }

    Keyspace keyspace(String name) {
        return catalog().named(name);
    }

    List<Long> machinesOf(String name) {
        return keyspace(name).replicas().stream().map(Assignment::machine).toList();
    }

    long machineWithout(String name) {
        return sites.keySet().stream()
                .filter(id -> !machinesOf(name).contains(id))
                .findFirst()
                .orElseThrow();
    }

    long leaderOf(String name) {
        return keyspace(name).replica(keyspace(name).leader()).machine();
    }

    <T> CompletableFuture<T> ask(Function<KeyspaceAdmin, CompletableFuture<T>> request) {
        return request.apply(new KeyspaceAdmin(informed().first));
    }

    <T> T admin(Function<KeyspaceAdmin, CompletableFuture<T>> request) {
        return await(ask(request));
    }

    KeyspaceStatus status(String name) {
        return admin(admin -> admin.status(
                        KeyspaceStatusRequest.newBuilder().setName(name).build()))
                .getKeyspaces(0);
    }

    /** Returns when the keyspace has a leader. */
    void add(String name, int replicas) {
        admin(admin -> admin.add(AddKeyspaceRequest.newBuilder()
                .setName(name)
                .setReplicas(replicas)
                .build()));
        until(() -> keyspace(name).term() > 0);
    }

    /** Makes a write, and returns how many the keyspace has had. */
    long write(String name) {
        Keyspace keyspace = keyspace(name);
        Assignment leader = keyspace.replica(keyspace.leader());
        var node = site(leader.machine()).nodes.get(new Replica(keyspace.group(), leader.server()));
        return await(node.propose(ByteBuffer.allocate(1)));
    }

    /** Whether a keyspace has just its replicas, which all run, vote and follow the leader in the catalog. */
    boolean isWhole(String name) {
        Keyspace keyspace = keyspace(name);
        var servers = keyspace.replicas().stream().map(Assignment::server).toList();
        return servers.size() == keyspace.wantedReplicas()
                && !keyspace.isMoving()
                && keyspace.leader() != 0
                && keyspace.replicas().stream().allMatch(replica -> {
                    var node = site(replica.machine()).nodes.get(new Replica(keyspace.group(), replica.server()));
                    return cluster.isRunning(replica.machine())
                            && node != null
                            && node.status().leader() == keyspace.leader()
                            && List.copyOf(node.status().configuration().members())
                                    .equals(servers)
                            && node.status().configuration().voters().equals(servers);
                });
    }

    <T> T await(CompletableFuture<T> answer) {
        simulation.runUntil(answer::isDone, Duration.ofMinutes(1));
        assertThat(answer).isDone();
        return answer.join();
    }

    void until(BooleanSupplier condition) {
        for (int step = 0; step < 6_000 && !condition.getAsBoolean(); step++) {
            simulation.runFor(Duration.ofMillis(20));
        }
        assertThat(condition.getAsBoolean())
                .as(() -> "seed " + simulation.seed() + ": " + catalog())
                .isTrue();
    }

    void runFor(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    /** One machine. */
    final class Site implements LocalReplicas {
        final long id;
        final MemoryStore memory = new MemoryStore();
        final Map<Replica, RaftNode<Long>> nodes = new HashMap<>();
        MvccStore store;
        boolean flushes = true;
        boolean failsToStart;
        int creations;
        private FirstKeyspace first;
        private RaftHost host;

        Site(long id) {
            this.id = id;
        }

        private KvStateMachine recover() {
            memory.crash();
            store = new MvccStore((OrderedStore) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {OrderedStore.class},
                    (proxy, method, arguments) ->
                            method.getName().equals("flush") && !flushes ? null : method.invoke(memory, arguments)));
            return new KvStateMachine(store, simulation.random("snapshots " + id));
        }

        private void open() {
            nodes.clear();
            var config = HostConfig.of(CLUSTER, id).withJournal(new StorageOptions(64 << 10, 16 << 10));
            Environment environment = cluster.environment(id);
            host = RaftHost.open(config, environment, cluster.disk(id).within("host"));
            var node = cluster.node(id);
            first = new FirstKeyspace(
                    node, store, new ReplicatedStore(node, store, new RequestChecker(128), 4_096, Runnable::run));
            ControlPlane.start(counting(environment), first, this, SETTINGS);
        }

        /** The control plane uses nothing but loops. */
        private Environment counting(Environment real) {
            return (Environment) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Environment.class}, (proxy, method, arguments) -> {
                        Loop loop = real.newLoop((String) arguments[0], now -> {
                            turns++;
                            return ((LoopBody) arguments[1]).run(now);
                        });
                        return loop;
                    });
        }

        /** Must be called while the machine is down. */
        void loseDirectories() {
            var disk = cluster.disk(id);
            disk.paths().stream()
                    .filter(path -> path.startsWith("host/replicas/"))
                    .forEach(disk::delete);
        }

        @Override
        public List<Replica> list() {
            return host.replicas();
        }

        @Override
        public boolean has(Replica replica) {
            return host.has(replica);
        }

        @Override
        public void create(Replica replica) {
            creations++;
            host.create(replica);
        }

        @Override
        public RaftNode<?> start(Launch launch) {
            if (failsToStart) {
                throw new IllegalStateException("its store is damaged");
            }
            var raft = RaftConfig.of(launch.replica().server(), launch.configuration());
            var environment = launch.environment(host.environmentOf(launch.replica()));
            var node = RaftNode.start(
                    RaftNodeConfig.of(CLUSTER, raft).withStorage(new StorageOptions(16 << 10, 1)),
                    environment,
                    new InMemoryStateMachine<>(environment.disk(), new Counter()),
                    new CompositeMeterRegistry());
            nodes.put(launch.replica(), node);
            return node;
        }

        @Override
        public void stop(Replica replica) {
            nodes.remove(replica).close();
        }

        @Override
        public void delete(Replica replica) {
            host.delete(replica);
        }

        @Override
        public long roomBytes() {
            return 1 << 30;
        }
    }

    private static final class Counter implements InMemoryStateMachine.State<Long> {
        private long value;

        @Override
        public Long apply(ByteBuffer command) {
            return ++value;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeLong(value);
        }

        @Override
        public void load(DataInput in) throws IOException {
            value = in.readLong();
        }
    }
}
