package io.raftkv.raft.host;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedGroup;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Simulated hosts. Groups have ids from 2, and each has a counter on the hosts 1 to 3. */
final class Hosts {
    private static final long CLUSTER = 0xC0;

    final Simulation simulation;
    final SimulatedCluster<Long> machines;
    final List<Long> groups;

    /** How often the loops of replicas have run. */
    long turns;

    /** The replicas on this host apply nothing; 0 if there is no such host. */
    long stalledHost;

    private final Map<Long, RaftHost> hosts = new HashMap<>();
    private final Map<Replica, RaftNode<Long>> nodes = new LinkedHashMap<>();
    private final Map<Replica, Host> handles = new HashMap<>();
    private final Map<Long, SimulatedGroup> checked = new HashMap<>();

    Hosts(long seed, int machineCount, int groupCount) {
        simulation = new Simulation(seed);
        machines = new SimulatedCluster<>(
                simulation, machineCount, new Trace(0), (id, disk) -> new InMemoryStateMachine<>(disk, new Counter()));
        groups = LongStream.range(2, 2 + groupCount).boxed().toList();
        machines.ids().forEach(this::open);
    }

    /** The id of a group's server on a host. */
    static long serverOn(long host) {
        return 100 + host;
    }

    static long hostOf(long server) {
        return server - 100;
    }

    private void open(long id) {
        var config = HostConfig.of(CLUSTER, id).withJournal(new StorageOptions(64 << 10, 16 << 10));
        var host = RaftHost.open(
                config,
                machines.environment(id),
                machines.disk(id).withWindowsRules().within("host"));
        hosts.put(id, host);
        if (id <= 3) {
            var members = new TreeMap<Long, String>();
            LongStream.rangeClosed(1, 3).forEach(each -> members.put(serverOn(each), RaftHost.addressOf(each)));
            groups.forEach(group -> start(group, id, Configuration.of(members)));
        }
    }

    void start(long group, long host, Configuration members) {
        var replica = new Replica(group, serverOn(host));
        host(host).create(replica);
        var environment = host(host).environmentOf(replica);
        var config = RaftNodeConfig.of(
                        CLUSTER, RaftConfig.of(replica.server(), members).withRetainedEntries(5))
                .withStorage(new StorageOptions(16 << 10, 1))
                .withPersistEvery(new RaftNodeConfig.PersistEvery(40, 1 << 20));
        var counter = new InMemoryStateMachine<>(environment.disk(), new Counter());
        var its = checked.computeIfAbsent(group, any -> new SimulatedGroup(() -> "group " + group, raft -> turns++));
        handles.put(replica, environment.host());
        nodes.put(replica, its.start(config, withStalls(environment, host), counter));
    }

    /** Closes a replica, and deletes its data. */
    void delete(long group, long host) {
        node(group, host).close();
        host(host).delete(new Replica(group, serverOn(host)));
    }

    /** Closes a replica, and deletes the file with its nonces. */
    void deleteNonces(long group, long host) throws IOException {
        node(group, host).close();
        var environment = host(host).environmentOf(new Replica(group, serverOn(host)));
        environment.disk().delete("participants");
    }

    /** Starts a replica whose node may fail, and whose log need not match those of the others. */
    void startUnchecked(long group, long host, long... hostsOfVoters) {
        var replica = new Replica(group, serverOn(host));
        var members = new TreeMap<Long, String>();
        LongStream.of(hostsOfVoters).forEach(each -> members.put(serverOn(each), RaftHost.addressOf(each)));
        host(host).create(replica);
        var environment = host(host).environmentOf(replica);
        var config = RaftNodeConfig.of(CLUSTER, RaftConfig.of(replica.server(), Configuration.of(members)))
                .withStorage(new StorageOptions(16 << 10, 1));
        var counter = new InMemoryStateMachine<>(environment.disk(), new Counter());
        nodes.put(replica, RaftNode.start(config, environment, counter, new SimpleMeterRegistry()));
    }

    private Environment withStalls(Environment usual, long host) {
        InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("newLoop") && arguments[0].equals("raft-applier")) {
                var applier = (LoopBody) arguments[1];
                return usual.newLoop("raft-applier", now -> host == stalledHost ? now + 100_000_000 : applier.run(now));
            }
            return method.invoke(usual, arguments);
        };
        return (Environment)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Environment.class}, handler);
    }

    RaftHost host(long id) {
        return hosts.get(id);
    }

    RaftNode<Long> node(long group, long host) {
        return nodes.get(new Replica(group, serverOn(host)));
    }

    /** When a host has received the last heartbeat of another, by its own clock. */
    long lastHeard(long host, long from) {
        return handles.get(new Replica(groups.getFirst(), serverOn(host))).lastHeard(serverOn(from));
    }

    void restart(long id) {
        if (!machines.isRunning(id)) {
            machines.restart(id);
            open(id);
        }
    }

    /** The host of a group's leader, as the replica on {@code host} knows it. */
    long leaderOf(long group, long host) {
        return hostOf(node(group, host).status().leader());
    }

    CompletableFuture<Long> add(long group, long host, long number) {
        return node(group, host).propose(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
    }

    /** The result of a request; null if it has failed. */
    <T> T await(CompletableFuture<T> answer) {
        simulation.runUntil(answer::isDone, Duration.ofMinutes(1));
        return answer.exceptionally(failure -> null).getNow(null);
    }

    void runFor(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    static final class Counter implements InMemoryStateMachine.State<Long> {
        private long value;

        @Override
        public Long apply(ByteBuffer command) {
            return value += command.getLong();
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
