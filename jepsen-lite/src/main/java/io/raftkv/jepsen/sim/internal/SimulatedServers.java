package io.raftkv.jepsen.sim.internal;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.raftkv.client.Endpoint;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.internal.ClientEnvironment;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.invariant.QuotaCheck;
import io.raftkv.jepsen.sim.invariant.SmokeCheck;
import io.raftkv.jepsen.sim.invariant.StoreContents;
import io.raftkv.jepsen.sim.invariant.StoredStateWatch;
import io.raftkv.jepsen.sim.machine.CallFaults;
import io.raftkv.jepsen.sim.machine.DefragmentedStateMachine;
import io.raftkv.jepsen.sim.machine.SimulatedChannel;
import io.raftkv.jepsen.sim.machine.SimulatedChannel.Port;
import io.raftkv.jepsen.sim.machine.SimulatedMachine;
import io.raftkv.jepsen.sim.machine.SimulatedProcess;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.Attempt.Answer;
import io.raftkv.jepsen.workload.KeyVersions;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.StoreDifference;
import io.raftkv.jepsen.workload.internal.GrpcStore;
import io.raftkv.jepsen.workload.internal.LibraryStore;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.storage.Disk;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.mvcc.ValueMigration;
import io.raftkv.server.replica.Replica;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Complete key-value servers. Each has a node with its log, and a store that loses everything since its last flush in a
 * crash. Clients reach its {@link SimulatedMachine} through its gRPC services.
 */
public final class SimulatedServers implements Servers<Attempt> {
    /** How long a client waits for a lock. */
    private static final Duration LOCK_TIMEOUT = Duration.ofMillis(1_500);

    /** Within this time, {@link AnswerWatch} must see the end of an operation. */
    private static final Duration LIBRARY_TIMEOUT = Duration.ofSeconds(2);

    /** The connection is reset in one of so many calls of the client library, which must recover by itself. */
    private static final int LIBRARY_RESETS = 3;

    /** The same for the calls that one server forwards to another. */
    private static final int FORWARDING_RESETS = 50;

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
    private final BackgroundLoad load;
    private final ServiceFaults faults;
    private final RemovedServers removals;
    private final Map<Long, MemoryStore> memories = new HashMap<>();
    private final Map<Long, MvccStore> stores = new HashMap<>();
    private final Map<Long, DefragmentedStateMachine> stateMachines = new HashMap<>();
    private final Map<Long, RaftNodeConfig> configs = new HashMap<>();
    private final Map<Long, SimulatedMachine> machines = new HashMap<>();
    private final Map<String, RandomGenerator> randoms = new HashMap<>();
    private @Nullable RaftNodeConfig config;
    private int checkups;
    private boolean interleavesReads;
    private boolean isHealed;
    private boolean isUnobserved;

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

        this.cluster = new SimulatedCluster<>(simulation, nodes, trace, this::stateMachineOf, this::configure);
        cluster.network().useCodec();
        this.removals = new RemovedServers(cluster);
        this.load = new BackgroundLoad(simulation, this);
        this.faults = new ServiceFaults(simulation, this, load);
    }

    private RaftNodeConfig configure(RaftNodeConfig usual) {
        config = build.configure(usual);
        configs.put(config.raft().self(), config);
        return config;
    }

    /** The configuration of the server that has started last. Its limits are those of all. */
    public RaftNodeConfig config() {
        return Objects.requireNonNull(config);
    }

    private StateMachine<KvResult> stateMachineOf(long server, Disk disk) {
        MemoryStore memory = memories.computeIfAbsent(server, id -> new MemoryStore(() -> beforeStep(id)));
        memory.crash();
        var store = new MvccStore(memory, build.storeLimits());
        StoredStateWatch.checkPermissions(server, stores.put(server, store), store);
        StoredStateWatch.watch(
                simulation, server, store, () -> isAlive(server, store), () -> unobserved(() -> new MvccStore(memory)));
        var usual = new KvStateMachine(store, randomOf("snapshots of S" + server));
        var stateMachine = new DefragmentedStateMachine(build.stateMachine(usual, store), simulation::now);
        stateMachines.put(server, stateMachine);
        machines.remove(server);
        simulation.schedule(
                0,
                () -> { // the node is running by then
                    if (isAlive(server, store)) {
                        var _ = machineOf(server);
                    }
                });
        return stateMachine;
    }

    private void beforeStep(long server) {
        SimulatedMachine running = machines.get(server);
        if (running != null && !isUnobserved) {
            running.beforeStep();
        }
    }

    /** Reads records for a check. No waiting request runs between these steps, so the check changes nothing. */
    private <T> T unobserved(Supplier<T> read) {
        isUnobserved = true;
        try {
            return read.get();
        } finally {
            isUnobserved = false;
        }
    }

    /** A stream of random numbers that continues after a restart. Otherwise two sessions or leases could get the same id. */
    private RandomGenerator randomOf(String name) {
        return randoms.computeIfAbsent(name, simulation::random);
    }

    /** What a running server has beside its node. The first call after a start creates it. */
    SimulatedMachine machineOf(long server) {
        return machines.computeIfAbsent(server, id -> {
            MvccStore store = storeOf(id);
            var process = new SimulatedProcess(
                    simulation, randomOf("services of S" + id), cluster, id, () -> isAlive(id, store));
            return new SimulatedMachine(
                    process,
                    Objects.requireNonNull(configs.get(id)),
                    cluster.node(id),
                    build.storeLimits(),
                    store,
                    address -> new SimulatedChannel(
                            simulation,
                            process,
                            () -> peerPort(id, process, address),
                            method -> callFaults(FORWARDING_RESETS)),
                    () -> interleavesReads);
        });
    }

    /** Null if the server at this address does not run, or if a process of another server cannot reach it. */
    private @Nullable Port peerPort(long from, SimulatedProcess process, String address) {
        return cluster.ids().stream()
                .filter(to ->
                        process.isAlive() && SimulatedCluster.addressOf(to).equals(address) && cluster.isRunning(to))
                .filter(to -> to == from
                        || !(cluster.network().isCut(new Link(from, to))
                                || cluster.network().isCut(new Link(to, from))))
                .findFirst()
                .map(to -> machineOf(to).peerPort())
                .orElse(null);
    }

    /** When the connection of a new call is reset: for one of so many calls, after a quarter of a millisecond to half a second. */
    private CallFaults callFaults(int oneOf) {
        var random = randomOf("resets");
        return isHealed || random.nextInt(oneOf) > 0
                ? CallFaults.GOOD
                : CallFaults.resetAfterNanos(1L << random.nextInt(18, 30));
    }

    /** Whether a server is running and has not stopped since it opened this store. */
    private boolean isAlive(long server, MvccStore store) {
        return cluster.isRunning(server) && store.equals(stores.get(server));
    }

    @Override
    public SimulatedCluster<KvResult> cluster() {
        return cluster;
    }

    @Override
    public Optional<Fault> accept(Fault fault) {
        removals.notice(fault);
        return Optional.of(fault);
    }

    @Override
    public CompletableFuture<Answer> ask(long server, Attempt attempt) {
        if (!isHealed && removals.hasExited(server)) {
            return CompletableFuture.failedFuture(new NotDoneException("S" + server + " was removed, and has exited"));
        }
        return attempt.action().apply(build.frontEnd(grpcStore(server, UnaryOperator.identity()), storeOf(server)));
    }

    @Override
    public CompletableFuture<?> probe(long server) {
        var store = store(server);
        return store.deleteRange(DELETE_NOTHING).thenCompose(deleted -> store.range(READ_NOTHING));
    }

    @Override
    public CompletableFuture<?> checkUp(long server) {
        String key = nextCheckupKey();
        var checkup = new SmokeCheck(store(server), key, randomOf("checkups").nextInt(THOROUGH_CHECKUP) == 0);
        if (hasKeptQuota) {
            return checkup.begin();
        }
        return checkQuota(server, key + "-quota").thenCompose(done -> {
            hasKeptQuota = true;
            return checkup.begin();
        });
    }

    /** A key that no other checkup uses. */
    String nextCheckupKey() {
        return "checkup/" + checkups++;
    }

    /** Gives the server a quota, for the time of this checkup. Versions that a compaction has freed do not count against it. */
    private CompletableFuture<?> checkQuota(long server, String key) {
        Replica replica = machineOf(server).first();
        replica.setQuota(Math.max(
                        0,
                        replica.store().sizeInBytes()
                                - replica.store().compaction().reclaimableBytes())
                + QuotaCheck.FREE_BYTES);
        return new QuotaCheck(asRoot(server), server, key, randomOf("checkups"))
                .begin()
                .whenComplete((done, failure) -> replica.setQuota(0));
    }

    /** The client interface of a running server, with all permissions. It stops working when the server stops. */
    public Store store(long server) {
        return build.frontEnd(asRoot(server), storeOf(server));
    }

    private Store asRoot(long server) {
        MvccStore store = storeOf(server);
        return grpcStore(
                server,
                rpc -> rpc.through(new ClientInterceptor() {
                    @Override
                    public <Q, A> ClientCall<Q, A> interceptCall(
                            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                        return next.newCall(
                                method,
                                options.withOption(
                                        SimulatedChannel.CERTIFICATE,
                                        store.auth().isEnabled() ? "root" : ""));
                    }
                }));
    }

    /** A running server as an anonymous client sees it, with a change of all calls, such as a header. */
    Store grpcStore(long server, UnaryOperator<Rpc> change) {
        SimulatedMachine machine = machineOf(server);
        var channel = new SimulatedChannel(
                simulation,
                this::execute,
                () -> machine.process().isAlive() ? machine.clientPort() : null,
                method -> CallFaults.GOOD);
        var rpc = new Rpc(channel, this::after, SimulatedChannel.NO_DEADLINE, true);
        return new GrpcStore(
                change.apply(rpc),
                LOCK_TIMEOUT,
                () -> Optional.of(newClient(server)),
                grpc -> new LibraryStore(grpc, () -> newClient(server)));
    }

    /** The real client library, with an endpoint for each machine. It begins with that of {@code server}. */
    private KvClient newClient(long server) {
        return newClient(
                server, config -> config.requestTimeout(LIBRARY_TIMEOUT), method -> callFaults(LIBRARY_RESETS));
    }

    /** The same with other settings and connections. */
    public KvClient newClient(
            long server,
            UnaryOperator<KvClientConfig> change,
            Function<MethodDescriptor<?, ?>, CallFaults> possibleFaults) {
        var ids = new ArrayList<>(cluster.ids());
        Collections.rotate(ids, -ids.indexOf(server));
        var endpoints =
                ids.stream().map(id -> new Endpoint("server", id.intValue())).toList();
        return new SimulatedClients(possibleFaults).newClient(change.apply(KvClientConfig.of(endpoints)));
    }

    /** The port of an endpoint is the id of its server. */
    private final class SimulatedClients implements ClientEnvironment {
        private final Function<MethodDescriptor<?, ?>, CallFaults> possibleFaults;

        SimulatedClients(Function<MethodDescriptor<?, ?>, CallFaults> possibleFaults) {
            this.possibleFaults = possibleFaults;
        }

        @Override
        public Deadline.Ticker clock() {
            return new Deadline.Ticker() {
                @Override
                public long nanoTime() {
                    return simulation.now();
                }
            };
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            simulation.schedule(delayNanos, task);
        }

        @Override
        public RandomGenerator random() {
            return randomOf("client library");
        }

        @Override
        public ManagedChannel connect(Endpoint endpoint, Supplier<ManagedChannel> overTcp) {
            long id = endpoint.port();
            return new SimulatedChannel(
                    simulation,
                    SimulatedServers.this::execute,
                    () -> cluster.isRunning(id) ? machineOf(id).clientPort() : null,
                    possibleFaults);
        }
    }

    /** Runs a task of a client. */
    private void execute(Runnable task) {
        simulation.schedule(0, task);
    }

    private CompletableFuture<Void> after(Duration time) {
        var over = new CompletableFuture<Void>();
        simulation.schedule(time.toNanos(), () -> over.complete(null));
        return over;
    }

    /** The operator interface of a running server. It stops working when the server stops. */
    ReplicatedStore replicated(long server) {
        return machineOf(server).first().requests();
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
    public long revisionOf(long server) {
        return storeOf(server).state().revision();
    }

    @Override
    public BooleanSupplier inject(Fault.OfService fault) {
        return faults.inject(fault);
    }

    @Override
    public void addLoyalClients(int requestsPerSecond) {
        var _ = load.come(requestsPerSecond, true);
    }

    @Override
    public void interleaveReads() {
        interleavesReads = true;
    }

    /** Pauses or resumes these servers, like {@link SimulatedCluster#pause}, which covers their services, too. */
    public void setPaused(List<Long> ids, boolean paused) {
        ids.forEach(paused ? cluster::pause : cluster::resume);
    }

    @Override
    public void heal() {
        isHealed = true;
        faults.heal();
        stateMachines.values().forEach(DefragmentedStateMachine::heal);
    }

    @Override
    public long healedAt() {
        return stateMachines.values().stream()
                .mapToLong(DefragmentedStateMachine::busyUntil)
                .max()
                .orElse(0);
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
    public Optional<String> differentRecord(List<Long> ids) {
        long first = ids.getFirst();
        var comparable = ids.stream()
                .filter(id -> storeOf(id).state().appliedIndex()
                        == storeOf(first).state().appliedIndex())
                // Each member decides for itself when it changes its format.
                .filter(id -> storeOf(id).state().separatesValues()
                        == storeOf(first).state().separatesValues())
                .filter(id -> storeOf(id)
                        .compaction()
                        .whenFreed(storeOf(id).state().compactedRevision())
                        .isDone())
                .toList();
        Map<Long, Set<String>> records = new TreeMap<>();
        comparable.forEach(id -> records.put(id, unobserved(() -> {
            try (var view = Objects.requireNonNull(memories.get(id)).view()) {
                // A member may have no space for the migration, which changes records but no answer.
                return ValueMigration.isPending(view) ? Set.<String>of() : StoreContents.replicated(view);
            }
        })));
        records.values().removeIf(Set::isEmpty);
        return records.entrySet().stream()
                .flatMap(one -> records.entrySet().stream()
                        .flatMap(other -> one.getValue().stream()
                                .filter(record -> !other.getValue().contains(record))
                                .map(record -> "S" + one.getKey() + " has the record " + record + ", and S"
                                        + other.getKey() + " does not")))
                .findFirst();
    }

    @Override
    public KeyVersions versionsOfKeyIn(String explanation) {
        return KeyVersions.ofKeyIn(explanation, cluster.ids(), this::read);
    }

    /** Reads from the store of a server; empty if the request is refused. */
    public Optional<RangeResponse> read(long server, RangeRequest request) {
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
