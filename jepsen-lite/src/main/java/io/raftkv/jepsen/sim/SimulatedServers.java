package io.raftkv.jepsen.sim;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.common.Internal;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.StoreDifference;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.storage.Disk;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SpaceQuota;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.upkeep.QuotaWatch;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Complete key-value servers. Each has a node with its log, and a store that loses everything since its last flush in a
 * crash. Compared with a real server, only gRPC's transport and RocksDB are missing.
 */
@Internal
public final class SimulatedServers implements Servers<Attempt> {

    private static final int MAX_TXN_OPERATIONS = 128;
    private static final int MAX_REQUEST_BYTES = 4096;
    private static final long COMPACTION_NANOS = 20_000_000;

    /** A step may free a single version, and clients can wait for the last one. */
    private static final long BETWEEN_STEPS_NANOS = 1_000_000;

    /** One checkup of so many also writes many keys, which takes longer. */
    private static final int THOROUGH_CHECKUP = 20;

    private static final ByteString NOTHING = ByteString.copyFromUtf8("nothing");
    private static final DeleteRangeRequest DELETE_NOTHING =
            DeleteRangeRequest.newBuilder().setKey(NOTHING).build();
    private static final RangeRequest READ_NOTHING =
            RangeRequest.newBuilder().setKey(NOTHING).build();

    private final Simulation simulation;
    private final Build build;
    private final SimulatedCluster<KvResult> cluster;
    private final Crowd crowd;
    private final ServiceFaults faults;
    private final Map<Long, MemoryStore> memories = new HashMap<>();
    private final Map<Long, MvccStore> stores = new HashMap<>();
    private final Map<Long, DefragmentedStateMachine> stateMachines = new HashMap<>();
    private final Map<Long, Services> services = new HashMap<>();
    private final Map<String, RandomGenerator> randoms = new HashMap<>();
    private @Nullable RaftNodeConfig config;
    private int checkups;
    private boolean interleavesReads;

    /** One server is enough to check the quota. */
    private boolean hasKeptQuota;

    /**
     * Starts {@code nodes} servers of a build. Several clusters can share one simulation, and with it one time.
     *
     * @param trace records what happens between the servers
     */
    public SimulatedServers(Simulation simulation, int nodes, Build build, Trace trace) {
        this.simulation = simulation;
        this.build = build;
        simulation.schedule(COMPACTION_NANOS, this::freeCompactedRevisions);
        this.cluster = new SimulatedCluster<>(simulation, nodes, trace, this::stateMachineOf, this::configure);
        this.crowd = new Crowd(simulation, this);
        this.faults = new ServiceFaults(simulation, this, crowd);
    }

    private RaftNodeConfig configure(RaftNodeConfig usual) {
        config = build.configure(usual);
        return config;
    }

    /** The configuration of the server that has started last. Its limits are those of all. */
    RaftNodeConfig config() {
        return Objects.requireNonNull(config);
    }

    private StateMachine<KvResult> stateMachineOf(long server, Disk disk) {
        MemoryStore memory = memories.computeIfAbsent(server, id -> new MemoryStore());
        memory.crash();
        var store = new MvccStore(new InterleavedStore(memory, () -> beforeStep(server)), build.storeLimits());
        stores.put(server, store);
        var usual = new KvStateMachine(store, randomOf("snapshots of S" + server));
        var stateMachine = new DefragmentedStateMachine(build.stateMachine(usual, store));
        stateMachines.put(server, stateMachine);
        services.remove(server);
        simulation.schedule(
                0,
                () -> { // the node is running by then
                    if (isAlive(server, store)) {
                        var unused = servicesOf(server);
                    }
                });
        return stateMachine;
    }

    private void beforeStep(long server) {
        Services running = services.get(server);
        if (running != null) {
            running.beforeStep();
        }
    }

    /** A stream of random numbers that continues after a restart. Otherwise two sessions or leases could get the same id. */
    private RandomGenerator randomOf(String name) {
        return randoms.computeIfAbsent(name, simulation::random);
    }

    /** The services of a running server. The first call after a start creates them. */
    private Services servicesOf(long server) {
        return services.computeIfAbsent(server, id -> {
            MvccStore store = storeOf(id);
            var environment = new ServiceEnvironment(
                    simulation, randomOf("services of S" + id), cluster.clock(id), () -> isAlive(id, store));
            return new Services(simulation, environment, cluster.node(id), store, replicated(id));
        });
    }

    /** Whether a server is running and has not stopped since it opened this store. */
    private boolean isAlive(long server, MvccStore store) {
        return cluster.isRunning(server) && store.equals(stores.get(server));
    }

    /** Frees compacted revisions. A real server does this in a separate loop. */
    private void freeCompactedRevisions() {
        boolean isMoreToDo = false;
        for (long server : cluster.ids()) {
            isMoreToDo |=
                    cluster.isRunning(server) && storeOf(server).compaction().step();
        }
        simulation.schedule(isMoreToDo ? BETWEEN_STEPS_NANOS : COMPACTION_NANOS, this::freeCompactedRevisions);
    }

    @Override
    public SimulatedCluster<KvResult> cluster() {
        return cluster;
    }

    @Override
    public CompletableFuture<Answer> ask(long server, Attempt attempt) {
        return attempt.action().apply(store(server));
    }

    @Override
    public CompletableFuture<?> probe(long server) {
        var store = store(server);
        return store.deleteRange(DELETE_NOTHING).thenCompose(deleted -> store.range(READ_NOTHING));
    }

    @Override
    public CompletableFuture<?> checkUp(long server) {
        boolean isThorough = randomOf("checkups").nextInt(THOROUGH_CHECKUP) == 0;
        String key = "checkup/" + checkups++;
        var checkup = new Checkup(store(server), key, isThorough);
        if (hasKeptQuota) {
            return checkup.begin();
        }
        return checkQuota(server, key + "-quota").thenCompose(done -> {
            hasKeptQuota = true;
            return checkup.begin();
        });
    }

    /** Gives the server a quota, but only for the requests of this checkup. */
    private CompletableFuture<?> checkQuota(long server, String key) {
        MvccStore store = storeOf(server);
        var quota = new SpaceQuota(store.sizeInBytes() + QuotaCheckup.ROOM_BYTES, store::sizeInBytes);
        var unused = new QuotaWatch(store, quota, servicesOf(server).alarms(), server); // raises the alarm
        var limited = new FrontEnd(replicated(server, quota), servicesOf(server), false);
        return new QuotaCheckup(limited, server, key, randomOf("checkups")).begin();
    }

    /** The client interface of a running server. It stops working when the server stops. */
    public Store store(long server) {
        return build.frontEnd(new FrontEnd(replicated(server), servicesOf(server), interleavesReads), storeOf(server));
    }

    /** The operator interface of a running server. It stops working when the server stops. */
    ReplicatedStore replicated(long server) {
        return replicated(server, SpaceQuota.NONE);
    }

    private ReplicatedStore replicated(long server, SpaceQuota quota) {
        return new ReplicatedStore(
                cluster.node(server),
                storeOf(server),
                new RequestChecker(MAX_TXN_OPERATIONS),
                MAX_REQUEST_BYTES,
                Runnable::run,
                quota);
    }

    /** Makes a running server apply nothing for a while. The result says later whether that has begun. */
    BooleanSupplier defragment(long server, Duration lasts) {
        return Objects.requireNonNull(stateMachines.get(server)).defragment(cluster.disk(server), lasts);
    }

    /** The active alarms in a server's store. */
    List<AlarmMember> alarmsOf(long server) {
        return storeOf(server).alarms().list();
    }

    /** The latest revision in a server's store. */
    long revisionOf(long server) {
        return storeOf(server).state().revision();
    }

    @Override
    public BooleanSupplier inject(Fault.OfService fault) {
        return faults.inject(fault);
    }

    @Override
    public void addLoyalClients(int requestsPerSecond) {
        var unused = crowd.come(requestsPerSecond, true);
    }

    @Override
    public void interleaveReads() {
        interleavesReads = true;
    }

    @Override
    public void setPaused(List<Long> ids, boolean paused) {
        ids.stream().map(services::get).filter(Objects::nonNull).forEach(service -> service.setPaused(paused));
    }

    @Override
    public void heal() {
        faults.heal();
        stateMachines.values().forEach(DefragmentedStateMachine::heal);
        setPaused(cluster.ids(), false);
    }

    @Override
    public String stateOf(long server) {
        return stateOf(storeOf(server));
    }

    static String stateOf(MvccStore store) {
        try {
            KvHash hash = store.hash(0);
            return "revision " + hash.revision() + ", hash " + Integer.toHexString(hash.hash());
        } catch (KvException impossible) {
            throw new IllegalStateException("the current revision always has a hash", impossible);
        }
    }

    @Override
    public String differenceOf(List<Long> ids) {
        return StoreDifference.text(ids, this::read);
    }

    @Override
    public KeyVersions versionsOfKeyIn(String explanation) {
        return KeyVersions.ofKeyIn(explanation, cluster.ids(), this::read);
    }

    private Optional<RangeResponse> read(long server, RangeRequest request) {
        try {
            return Optional.of(storeOf(server).range(request));
        } catch (KvException unreadable) {
            return Optional.empty();
        }
    }

    MvccStore storeOf(long server) {
        return Objects.requireNonNull(stores.get(server));
    }
}
