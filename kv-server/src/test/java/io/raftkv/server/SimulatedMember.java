package io.raftkv.server;

import static org.awaitility.Awaitility.await;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.Scheduler;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.kv.LargeRequests;
import io.raftkv.server.kv.LocalReads;
import io.raftkv.server.kv.Proposals;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SpaceQuota;
import io.raftkv.server.lease.EarlyRenewals;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The only member of a cluster, in virtual time and without gRPC. Nothing happens unless a test lets time pass. */
public final class SimulatedMember {
    private static final Duration STEP = Duration.ofMillis(10);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Simulation simulation = new Simulation(1);
    private final ManualEnvironment environment = new ManualEnvironment();
    private final MvccStore store = new MvccStore(new MemoryStore());
    private final SimulatedCluster<KvResult> cluster = new SimulatedCluster<>(
            simulation, 1, new Trace(0), (server, disk) -> new KvStateMachine(store, simulation.random("snapshots")));
    private final RaftNode<KvResult> node = cluster.node(1);
    private final SpaceQuota quota;
    private final ReplicatedStore replicated;

    public SimulatedMember() {
        this(-1);
    }

    /** A member whose store has a maximum size; negative for none. */
    public SimulatedMember(long quotaBytes) {
        quota = new SpaceQuota(quotaBytes, store::sizeInBytes, null);
        replicated = new ReplicatedStore(
                store,
                new RequestChecker(128),
                Runnable::run,
                new LargeRequests(Runnable::run, Long.MAX_VALUE),
                new Proposals(node, 4_096, quota, Long.MAX_VALUE),
                new LocalReads(node));
    }

    public Simulation simulation() {
        return simulation;
    }

    /** Time and loops for further parts of the member. */
    public ManualEnvironment environment() {
        return environment;
    }

    /** Unlike {@link #environment()}, runs a loop only when it is due. */
    public Scheduler scheduler() {
        return cluster.environment(1);
    }

    public MvccStore store() {
        return store;
    }

    public RaftNode<KvResult> node() {
        return node;
    }

    public SimulatedDisk disk() {
        return cluster.disk(1);
    }

    public SpaceQuota quota() {
        return quota;
    }

    public ReplicatedStore replicated() {
        return replicated;
    }

    /** The error with which a request is refused. */
    public KvError refusal(CompletableFuture<?> outcome) {
        return await(outcome.handle((done, failure) -> {
            if (failure != null && RaftNode.causeOf(failure) instanceof KvException refused) {
                return refused.error();
            }
            throw new AssertionError("not refused, but " + (failure == null ? done : failure), failure);
        }));
    }

    public void letPass(Duration time) {
        for (long passed = 0; passed < time.toNanos(); passed += STEP.toNanos()) {
            simulation.runFor(STEP);
            environment.letPass(STEP);
        }
    }

    /** Lets time pass until there is an outcome. */
    public <T> T await(CompletableFuture<T> outcome) {
        for (long passed = 0; !outcome.isDone() && passed < TIMEOUT.toNanos(); passed += STEP.toNanos()) {
            letPass(STEP);
        }
        if (!outcome.isDone()) {
            throw new AssertionError("nothing has happened in " + TIMEOUT);
        }
        return outcome.join();
    }

    /** Its timer runs in virtual time. */
    public EarlyRenewals earlyRenewals() {
        return new EarlyRenewals(node, replicated, store, time -> {
            var over = new CompletableFuture<Void>();
            simulation.schedule(time.toNanos(), () -> over.complete(null));
            return over;
        });
    }
}
