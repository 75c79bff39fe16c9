package io.raftkv.jepsen.sim;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.jepsen.workload.NotDoneException;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Watching;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.lease.Leases;
import io.raftkv.server.lease.Lessor;
import io.raftkv.server.lock.Line;
import io.raftkv.server.lock.Waiting;
import io.raftkv.server.members.CommonLevel;
import io.raftkv.server.proto.OpenSession;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.upkeep.Alarms;
import io.raftkv.server.watch.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The watches, leases, locks and sessions of one server, from a start of the server to its end. */
final class Services {

    private static final long MAX_EVENT_BYTES = 1 << 19;

    /** Fragments are so small that the events of one transaction may need several. */
    private static final Watches.Settings WATCH_SETTINGS = new Watches.Settings(Duration.ofMillis(500), 64);

    /** The election timeout of every simulated server. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);

    /** How long a client waits for a lock. */
    private static final long LOCK_PATIENCE_NANOS = Duration.ofMillis(1_500).toNanos();

    /** About as many as the store needs for one key. */
    private static final int STEPS_OF_A_WRITE = 6;

    /** How long a read waits for a write to come in the middle of. */
    private static final Duration NEXT_WRITE = Duration.ofMillis(20);

    private final Simulation simulation;
    private final ServiceEnvironment environment;
    private final Watches watches;
    private final Leases leases;
    private final Alarms alarms;
    private final Waiting waiting;

    private final ReplicatedStore replicated;
    private final Supplier<List<BindableService>> grpcServices;

    /** The reads that wait, by the number of the writer's step before which they run. */
    private final Map<Long, List<CompletableFuture<?>>> interleaved = new HashMap<>();

    private long steps;

    /** Created when it is first used, because most workloads do without it. */
    private @Nullable Rpc rpc;

    Services(
            Simulation simulation,
            ServiceEnvironment environment,
            RaftNode<KvResult> node,
            MvccStore store,
            ReplicatedStore replicated) {
        this.simulation = simulation;
        this.environment = environment;
        this.replicated = replicated;
        this.watches = new Watches(
                environment,
                store,
                MAX_EVENT_BYTES,
                WATCH_SETTINGS,
                revision -> ResponseHeader.newBuilder().setRevision(revision).build());
        var lessor = new Lessor(
                environment, node::status, request -> replicated.propose(request, Message.class), ELECTION_TIMEOUT);
        store.listenToLeases(lessor);
        this.leases = new Leases(
                replicated, store, new CommonLevel(node, replicated), lessor, environment.random(), ELECTION_TIMEOUT);
        this.alarms = new Alarms(replicated, store, new CommonLevel(node, replicated));
        this.waiting = new Waiting(new Line(replicated, watches), leases);
        this.grpcServices = () -> GrpcServices.of(
                node,
                store,
                waiting,
                environment.random(),
                time -> ifAliveAfter(time).thenRun(() -> {}));
    }

    /** The server's gRPC services. Calls have no deadline here, so their timeout does not matter. */
    Rpc rpc() {
        if (rpc == null) {
            var channel = new SimulatedChannel(simulation, grpcServices.get(), environment::isAlive);
            rpc = new Rpc(channel, this::after, Duration.ofDays(1), true);
        }
        return rpc;
    }

    private CompletableFuture<Void> after(Duration time) {
        var over = new CompletableFuture<Void>();
        simulation.schedule(time.toNanos(), () -> over.complete(null));
        return over;
    }

    /** Suspends or resumes the server's process. */
    void setPaused(boolean paused) {
        environment.setPaused(paused);
    }

    CompletableFuture<List<WatchResponse>> watch(Watching watching) {
        return WatchingClient.watch(simulation, watches, watching);
    }

    CompletableFuture<OpenSession> openSession() {
        return replicated.openSession(environment.random().nextLong());
    }

    /** Completes after a time, but never if the server stops first. */
    CompletableFuture<?> ifAliveAfter(Duration time) {
        var passed = new CompletableFuture<Duration>();
        simulation.schedule(time.toNanos(), () -> {
            if (environment.isAlive()) {
                passed.complete(time);
            }
        });
        return passed;
    }

    /** Completes before one of the next steps of the store's writer, or after a short time if there are too few. */
    CompletableFuture<?> inNextWrite() {
        CompletableFuture<?> moment = ifAliveAfter(NEXT_WRITE);
        interleaved
                .computeIfAbsent(steps + environment.random().nextInt(STEPS_OF_A_WRITE), step -> new ArrayList<>())
                .add(moment);
        return moment;
    }

    /** The store is about to put, delete or commit. */
    void beforeStep() {
        var due = interleaved.remove(steps++);
        if (due != null) {
            due.forEach(moment -> moment.complete(null));
        }
    }

    Alarms alarms() {
        return alarms;
    }

    Leases leases() {
        return leases;
    }

    CompletableFuture<LockResponse> lock(LockRequest request) {
        var turn = waiting.begin(request.getName(), request.getLease(), ByteString.EMPTY);
        simulation.schedule(LOCK_PATIENCE_NANOS, turn::giveUp);
        return turn.outcome()
                .thenApply(won -> LockResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(won.revision()))
                        .setKey(won.place().key())
                        .build())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        RaftNode.causeOf(failure) instanceof CancellationException
                                ? new NotDoneException("waited too long for the lock")
                                : failure));
    }
}
