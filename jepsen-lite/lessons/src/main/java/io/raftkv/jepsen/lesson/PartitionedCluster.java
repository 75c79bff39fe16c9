package io.raftkv.jepsen.lesson;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.jepsen.sim.internal.HostedStore;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.host.RaftHost;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;

/**
 * Four machines with three partitions, each of which is a Raft group with a key-value store. P1 is on S1, S2 and S3, P2
 * on S2, S3 and S4, and P3 on S3, S4 and S1. The first of these leads.
 */
public final class PartitionedCluster {

    /** The numbers of the partitions. */
    public static final List<Integer> PARTITIONS = List.of(1, 2, 3);

    private static final int MACHINES = 4;
    private static final int REPLICAS = 3;
    private static final long CLUSTER_ID = 0xC6;
    private static final Duration A_WHILE = Duration.ofMillis(500);

    private final Scene scene;
    private final Map<Long, RaftHost> hosts = new HashMap<>();
    private final Map<Replica, HostedStore> replicas = new LinkedHashMap<>();

    PartitionedCluster(Scene scene) {
        this.scene = scene;
        var machines = scene.cluster(MACHINES).servers.cluster();
        for (long id : machines.ids()) {
            var disk = machines.disk(id).within("partitions");
            hosts.put(id, RaftHost.open(HostConfig.of(CLUSTER_ID, id), machines.environment(id), disk));
        }
        for (int partition : PARTITIONS) {
            var members = new TreeMap<Long, String>();
            for (long next = 0; next < REPLICAS; next++) {
                long machine = (partition - 1 + next) % MACHINES + 1;
                members.put(machine, RaftHost.addressOf(machine));
            }
            members.keySet().forEach(machine -> start(partition, machine, Configuration.of(members)));
        }
        while (!PARTITIONS.stream().allMatch(partition -> leaderOf(partition) == partition)) {
            PARTITIONS.stream().filter(partition -> leaderOf(partition) != 0).forEach(partition -> {
                var _ = leader(partition).transferLeadership(partition);
            });
            scene.pass(A_WHILE);
        }
    }

    /** No partition returns to a machine in a lesson, so a replica can have the id of its machine. */
    private static Replica replica(int partition, long machine) {
        return new Replica(partition + 1L, machine);
    }

    private void start(int partition, long machine, Configuration members) {
        RaftHost host = Objects.requireNonNull(hosts.get(machine));
        var replica = replica(partition, machine);
        host.create(replica);
        var data = new MvccStore(new MemoryStore(), StoreLimits.DEFAULTS);
        var node = RaftNode.start(
                RaftNodeConfig.of(CLUSTER_ID, RaftConfig.of(machine, members))
                        .withStorage(new StorageOptions(64 << 10, 1)),
                host.environmentOf(replica),
                new KvStateMachine(data, scene.simulation().random("snapshots of " + replica)),
                new CompositeMeterRegistry());
        replicas.put(replica, new HostedStore(node, data));
    }

    private HostedStore store(int partition, long machine) {
        return Objects.requireNonNull(replicas.get(replica(partition, machine)));
    }

    /** The machine whose replica leads a partition; 0 if none does. */
    public long leaderOf(int partition) {
        return LongStream.rangeClosed(1, MACHINES)
                .filter(machine -> replicas.containsKey(replica(partition, machine))
                        && store(partition, machine).node().raft().isLeader())
                .findFirst()
                .orElse(0);
    }

    /** The node that leads a partition, which must have a leader. */
    public RaftNode<?> leader(int partition) {
        return node(partition, leaderOf(partition));
    }

    /** The node of a partition on a machine that has one. */
    public RaftNode<?> node(int partition, long machine) {
        return store(partition, machine).node();
    }

    /** The number of writes that a partition has executed. */
    public long writesOf(int partition) {
        return store(partition, leaderOf(partition)).data().state().revision() - 1;
    }

    /** Creates an empty replica, which waits until the leader adds it. */
    public void create(int partition, long machine) {
        start(partition, machine, Configuration.NONE);
    }

    /** Deletes a replica that is no longer a member. */
    public void delete(int partition, long machine) {
        node(partition, machine).close();
        replicas.remove(replica(partition, machine));
        Objects.requireNonNull(hosts.get(machine)).delete(replica(partition, machine));
    }

    /** A machine executes a request, or refuses it if it has no replica of the partition. */
    public <T> CompletableFuture<T> execute(
            int partition, long machine, Function<Store, CompletableFuture<T>> request) {
        return replicas.containsKey(replica(partition, machine))
                ? request.apply(store(partition, machine))
                : CompletableFuture.failedFuture(new NotDoneException("P" + partition + " is not here"));
    }

    /** A process passes a request on to the leader of a partition, and waits for the answer. */
    public CompletableFuture<String> forward(
            String process, int partition, String text, Function<Store, CompletableFuture<String>> request) {
        long leader = leaderOf(partition);
        String name = SimulatedCluster.addressOf(leader);
        var answer = new CompletableFuture<String>();
        scene.send(process, name, text, () -> {
            var _ = execute(partition, leader, request)
                    .thenAccept(said -> scene.send(name, process, said, () -> answer.complete(said)));
        });
        return answer;
    }
}
