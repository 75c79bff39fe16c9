package io.raftkv.raft.sim;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.RecoverCluster;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.node.Survivor;
import io.raftkv.raft.sim.internal.Guarantees;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * Complete servers in a simulated world: real {@link RaftNode}s with their loops, storage and queues, on one thread.
 * After each event of a server, its {@link Guarantees} are checked, and now and then whether they would survive a power
 * loss.
 *
 * <p>An action that makes no sense in the current state, such as killing a server that is not running, has no effect.
 * So no fault depends on earlier ones.
 *
 * @param <R> the state machine's result for a command
 */
public final class SimulatedCluster<R> implements Cluster {

    /** Creates the state machine of a server each time it starts. */
    @FunctionalInterface
    public interface StateMachines<R> {

        /**
         * A state machine with the state that was durable on the disk.
         *
         * @param server id of the server
         * @param disk the server's disk, which survives restarts
         */
        StateMachine<R> of(long server, Disk disk);
    }

    static final long CLUSTER_ID = 0xC1;

    /**
     * Successive servers on one machine have ids that differ by this number: S2 becomes S1002 when it is rebuilt, and
     * then S2002.
     */
    private static final long IDS_PER_REBUILD = 1_000;

    private final long clusterId;
    private final Simulation simulation;
    private final Trace trace;
    private final SimulatedNetwork network;
    private final Guarantees guarantees = new Guarantees();
    private final ImaginedPowerLoss imaginedPowerLoss = new ImaginedPowerLoss();
    private final StateMachines<R> stateMachines;
    private final UnaryOperator<RaftNodeConfig> adjustment;

    /** The current server of each machine. */
    private final SortedMap<Long, SimulatedServer<R>> servers = new TreeMap<>();

    /** Their ids, which are asked for after almost every event. */
    private List<Long> ids = List.of();

    private long refusedStarts;
    private final Configuration firstConfiguration;
    private final List<AssertionError> errors = new ArrayList<>();
    private final List<Runnable> awaitingElection = new ArrayList<>();
    private long latestTermWithLeader;
    private LongConsumer afterStart = id -> {};

    /**
     * A running cluster of {@code size} servers with ids from 1. It has an election timeout of 1 s, heartbeats every
     * 100 ms and small windows.
     */
    public SimulatedCluster(Simulation simulation, int size, Trace trace, StateMachines<R> stateMachines) {
        this(simulation, size, trace, stateMachines, UnaryOperator.identity());
    }

    /**
     * The same with another configuration.
     *
     * @param adjustment changes the default configuration of a server each time it starts
     */
    public SimulatedCluster(
            Simulation simulation,
            int size,
            Trace trace,
            StateMachines<R> stateMachines,
            UnaryOperator<RaftNodeConfig> adjustment) {
        this(CLUSTER_ID, simulation, size, trace, stateMachines, adjustment);
        firstConfiguration.members().forEach(this::add);
    }

    /** A running cluster with another id, which {@link RecoverCluster} has made from the data of these survivors. */
    static <R> SimulatedCluster<R> recoveredFrom(
            List<Survivor> survivors, Simulation simulation, int size, StateMachines<R> stateMachines) {
        var cluster = new SimulatedCluster<>(
                CLUSTER_ID + 1, simulation, size, new Trace(0), stateMachines, UnaryOperator.identity());
        var empty = new ArrayList<RecoverCluster.NewServer>();
        for (long id : cluster.firstConfiguration.members()) {
            cluster.setUp(id);
            var disk = cluster.disk(id);
            empty.add(new RecoverCluster.NewServer(
                    disk, new Identity(cluster.clusterId, id), stateMachines.of(id, disk)));
        }
        var source = RecoverCluster.run(survivors, cluster.firstConfiguration, empty, /* floor= */ 0);
        cluster.guarantees.beginAfter(source.lastApplied());
        for (long id : cluster.ids()) {
            cluster.disk(id).losePower();
            cluster.restart(id);
        }
        return cluster;
    }

    private SimulatedCluster(
            long clusterId,
            Simulation simulation,
            int size,
            Trace trace,
            StateMachines<R> stateMachines,
            UnaryOperator<RaftNodeConfig> adjustment) {
        this.clusterId = clusterId;
        this.simulation = simulation;
        this.trace = trace;
        this.network = new SimulatedNetwork(simulation, trace);
        this.stateMachines = stateMachines;
        this.adjustment = adjustment;
        this.firstConfiguration = Configuration.of(addressesOfFirst(size));
        trace.observe(this::runningServers);
    }

    private static SortedMap<Long, String> addressesOfFirst(int size) {
        var addresses = new TreeMap<Long, String>();
        LongStream.rangeClosed(1, size).forEach(id -> addresses.put(id, addressOf(id)));
        return addresses;
    }

    /** The address of a server in the simulated network, as used in membership changes. */
    public static String addressOf(long id) {
        return "S" + id;
    }

    private List<StepObserver.Start> runningServers() {
        return ids().stream()
                .filter(this::isRunning)
                .map(id -> StepObserver.Start.of(node(id).raft(), simulation.now()))
                .toList();
    }

    private void check(Raft raft) {
        if (!errors.isEmpty()) {
            throw errors.getFirst();
        }
        guarantees.check(raft);
        imaginedPowerLoss.check(raft, this::afterPowerLoss);
        if (raft.isLeader() && raft.currentTerm() > latestTermWithLeader) {
            latestTermWithLeader = raft.currentTerm();
            awaitingElection.forEach(action -> simulation.schedule(0, action));
            awaitingElection.clear();
        }
    }

    /** Runs an action once, when the next leader has been elected and none of its messages has arrived yet. */
    public void atNextElection(Runnable action) {
        awaitingElection.add(action);
    }

    private Map<Long, Raft> afterPowerLoss() {
        var restarted = new TreeMap<Long, Raft>();
        for (SimulatedServer<R> server : servers.values()) {
            Raft raft = server.afterPowerLoss();
            if (raft != null) {
                restarted.put(server.id(), raft);
            }
        }
        return restarted;
    }

    private RaftNodeConfig configOf(long id) {
        var configuration = firstConfiguration.isVoter(id) ? firstConfiguration : Configuration.NONE;
        var raft = RaftConfig.of(id, configuration)
                .withWindows(new RaftConfig.Windows(4096, 8, 16 * 1024, 64 * 1024, 8 * 1024))
                .withRetainedEntries(20);
        return adjustment.apply(RaftNodeConfig.of(clusterId, raft)
                .withStorage(new StorageOptions(64 * 1024, 8192))
                .withRequests(1024, Duration.ofSeconds(5))
                .withMaxCommandBytes(4096)
                .withPersistEvery(new RaftNodeConfig.PersistEvery(50, 1 << 20))
                .withSnapshots(
                        new RaftNodeConfig.Snapshots(256, 1024, Long.MAX_VALUE, Duration.ofSeconds(2), 1 << 20)));
    }

    /** The network between the servers. */
    public SimulatedNetwork network() {
        return network;
    }

    /** The recent events. */
    public Trace trace() {
        return trace;
    }

    @Override
    public List<Long> ids() {
        return ids;
    }

    @Override
    public long identityOf(long id) {
        SimulatedServer<R> server = servers.get(machineOf(id));
        return server == null ? id : server.id();
    }

    private static long machineOf(long id) {
        return id % IDS_PER_REBUILD;
    }

    // The state of servers.

    /** Whether a server is running, even if suspended. One that was {@linkplain #rebuild replaced} is not. */
    public boolean isRunning(long id) {
        return identityOf(id) <= id && server(id).node() != null;
    }

    /** Whether a server is suspended. */
    public boolean isPaused(long id) {
        return server(id).isPaused();
    }

    /** The node of a running server. */
    public RaftNode<R> node(long id) {
        RaftNode<R> node = server(id).node();
        if (node == null) {
            throw new IllegalStateException("S" + id + " is not running");
        }
        return node;
    }

    /**
     * The environment of a running server, in which a {@code RaftHost} can run further groups. They share the server's
     * faults, and end with it.
     */
    public Environment environment(long id) {
        Environment environment = server(id).environment();
        if (environment == null) {
            throw new IllegalStateException("S" + id + " is not running");
        }
        return environment;
    }

    /** From now on, gives the id of each server that has started to an action, which replaces any earlier one. */
    public void afterEachStart(LongConsumer action) {
        afterStart = action;
    }

    /** Whether a server's disk has failed since the server started, or has ever lied or been damaged. */
    public boolean isDiskToBlame(long id) {
        return server(id).isDiskToBlame();
    }

    /**
     * Ends a server's process, because something that runs in its {@link #environment} has failed. Unless its
     * {@linkplain #isDiskToBlame disk is to blame}, the next event of any server throws an {@link AssertionError}.
     */
    public void stop(long id, Throwable cause) {
        server(id).stop(cause);
    }

    @Override
    public List<Long> leaders() {
        return ids().stream()
                .filter(id -> isRunning(id) && node(id).raft().isLeader())
                .toList();
    }

    /** The disk of a server, running or not. */
    public SimulatedDisk disk(long id) {
        return server(id).disk();
    }

    /** The clock of a server, running or not. */
    public SimulatedClock clock(long id) {
        return server(id).clock();
    }

    /** Whether bits on a server's disk were flipped since it last started successfully. */
    public boolean isDamaged(long id) {
        return server(id).isDamaged();
    }

    /** Whether a server refused to start at its last attempt because of damaged data. */
    public boolean hasRefusedToStart(long id) {
        return server(id).hasRefused();
    }

    /** How often servers have refused to start because of damaged data. */
    public long refusedStarts() {
        return refusedStarts;
    }

    // Actions on servers.

    /**
     * Starts a new machine with an empty disk. It knows no other server, and waits until a membership change adds it to
     * the cluster.
     *
     * @param id an unused id below 1000
     */
    public void add(long id) {
        if (id >= IDS_PER_REBUILD || servers.containsKey(id)) {
            throw new IllegalArgumentException("cannot add S" + id + " to " + ids());
        }
        putInPlace(id);
    }

    private void putInPlace(long id) {
        setUp(id);
        restart(id);
    }

    private void setUp(long id) {
        servers.put(machineOf(id), new SimulatedServer<>(id, simulation, trace, network, this::check, errors::add));
        ids = servers.values().stream().map(SimulatedServer::id).toList();
    }

    /**
     * Replaces a server that has refused to start by a new one with another id and an empty disk. As after {@link
     * #add}, the new server knows no other. The old server is gone permanently, because it has lost data that it had
     * acknowledged. No effect on any other server.
     *
     * @return the new id, or {@code id} if this had no effect
     */
    public long rebuild(long id) {
        if (!hasRefusedToStart(id)) {
            return id;
        }
        long newId = id + IDS_PER_REBUILD;
        putInPlace(newId);
        return newId;
    }

    /** The server loses power: its memory is lost, and so is some or all data that its disk had not forced. */
    public void crash(long id) {
        server(id).losePower();
    }

    /**
     * The server's process is killed: its memory is lost, but everything written to its disk is kept, forced or not.
     */
    public void kill(long id) {
        server(id).kill();
    }

    /** Suspends the server, like SIGSTOP, until {@link #resume}. Messages to it wait. */
    public void pause(long id) {
        server(id).pause();
    }

    /** Resumes a suspended server. */
    public void resume(long id) {
        server(id).resume();
    }

    /** Starts a server that is not running, with the data on its disk. It stays down if the disk does not work. */
    public void restart(long id) {
        if (!isRunning(id)) {
            guarantees.restarted(id);
            server(id).start(configOf(id), stateMachines.of(id, disk(id)), command -> guarantees.applied(id, command));
            if (hasRefusedToStart(id)) {
                refusedStarts++;
            }
            if (isRunning(id)) {
                afterStart.accept(id);
            }
        }
    }

    private SimulatedServer<R> server(long id) {
        SimulatedServer<R> server = servers.get(machineOf(id));
        if (server == null || server.id() != id) {
            throw new IllegalArgumentException("unknown server S" + id + ", expected one of " + ids());
        }
        return server;
    }
}
