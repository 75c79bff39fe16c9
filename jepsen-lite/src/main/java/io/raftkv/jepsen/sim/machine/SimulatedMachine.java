package io.raftkv.jepsen.sim.machine;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.protobuf.services.HealthStatusManager;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.raftkv.jepsen.sim.machine.SimulatedChannel.Port;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.server.api.admission.RequestReader;
import io.raftkv.server.api.route.Diversions;
import io.raftkv.server.api.route.Forwarder;
import io.raftkv.server.api.route.ForwardingService;
import io.raftkv.server.api.route.LocalKeyspaces;
import io.raftkv.server.api.route.Routes;
import io.raftkv.server.api.route.RoutingTable;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.budget.MemoryBudget;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.config.AuthSettings;
import io.raftkv.server.config.ClientLimits;
import io.raftkv.server.config.RequestLimits;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.kv.LargeRequests;
import io.raftkv.server.lifecycle.Lifecycle;
import io.raftkv.server.replica.Hosting;
import io.raftkv.server.replica.Replica;
import io.raftkv.server.replica.ReplicaResources;
import io.raftkv.server.replica.ReplicaSettings;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.state.StoreLimits;
import io.raftkv.server.watch.WatchMemory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What a simulated server runs beside its Raft nodes, from a start to its end: the {@link Replica}s, routes and
 * forwarding of a real server. It has no memory budget, no meters or logs of calls, and no TLS.
 */
public final class SimulatedMachine {
    /** bcrypt's lowest cost takes a millisecond. Tokens expire by the real clock, which must have no effect here. */
    private static final AuthSettings AUTH = new AuthSettings(
            new TokenSettings.Simple(Duration.ofDays(365)), 4, AuthSettings.CommonNames.IDENTIFY_USERS);

    /** Fragments and parts are so small that a few events or keys need several. */
    private static final ReplicaSettings.Streams STREAMS = new ReplicaSettings.Streams(Duration.ofMillis(500), 64, 32);

    private static final RequestLimits LIMITS = new RequestLimits(128, 4096, Integer.MAX_VALUE);
    private static final long RESULT_BYTES = 1 << 19;

    /** About as many as the store needs for one key. */
    private static final int STEPS_OF_A_WRITE = 6;

    /** How long a read waits for a write to come in the middle of. */
    private static final Duration NEXT_WRITE = Duration.ofMillis(20);

    private final SimulatedProcess process;
    private final BooleanSupplier interleavesReads;
    private final Tokens tokens = Tokens.of(AUTH.tokens());
    private final LocalKeyspaces local = new LocalKeyspaces(ClientLimits.DEFAULTS);
    private final Replica first;
    private final Port clientPort;
    private final Port peerPort;

    /** The reads that wait, by the number of the writer's step before which they run. */
    private final Map<Long, List<CompletableFuture<?>>> interleaved = new HashMap<>();

    private long steps;
    private boolean isInCall;

    /**
     * Opens the replica of the first keyspace.
     *
     * @param connect opens a channel to the peer port at an address
     * @param interleavesReads whether reads that need no other server wait briefly, so that they come in the middle of a write
     */
    public SimulatedMachine(
            SimulatedProcess process,
            RaftNodeConfig config,
            RaftNode<KvResult> node,
            StoreLimits limits,
            MvccStore store,
            Function<String, ManagedChannel> connect,
            BooleanSupplier interleavesReads) {
        this.process = process;
        this.interleavesReads = interleavesReads;
        var self = new ReplicaSettings.Self("S" + config.raft().self(), List.of(), Map.of());
        var settings = new ReplicaSettings(
                Catalog.FIRST_NAME,
                config.clusterId(),
                /* copiesAuth= */ false,
                self,
                config,
                limits,
                LIMITS,
                ClientLimits.DEFAULTS,
                STREAMS,
                ServerConfig.Maintenance.DEFAULTS,
                AUTH);
        this.first = Replica.open(
                settings, resources(new Lifecycle(), tokens, SimulatedMachine::unobserved, Hosting.FIRST), node, store);
        var table = new RoutingTable(config.clusterId(), List.of(), first.withCatalog());
        var forwarder = new Forwarder(
                table,
                local,
                (address, windowBytes) -> connect.apply(address),
                process::nanoTime,
                process::after,
                config.raft().electionTimeout());
        var routes = new Routes("", first.serve(), table, local, forwarder, SimulatedMachine::unobserved);
        updateDiversions(routes);
        this.clientPort = Port.of(
                this::executeCall,
                Stream.concat(
                        routes.services(null).stream().map(RequestReader::of),
                        Stream.of(new HealthStatusManager().getHealthService().bindService())));
        this.peerPort = Port.of(
                process,
                Stream.of(new ForwardingService(local, MemoryBudget.unlimited(), () -> process).bindService()));
    }

    private void updateDiversions(Routes routes) {
        var _ = process.after(Diversions.INTERVAL).thenRun(() -> {
            process.execute(routes::updateDiversions); // as an event of its own, so that an exception ends the run
            updateDiversions(routes);
        });
    }

    /** Opens and serves the replica of another keyspace, until {@code lifecycle} is closed. */
    public Replica host(
            ReplicaSettings settings,
            RaftNode<KvResult> node,
            MvccStore store,
            ServerInterceptor observer,
            Lifecycle lifecycle) {
        var hosting = new Hosting.Shared(first, local.calls(), WatchMemory.unlimited(), new CompositeMeterRegistry());
        var resources = resources(lifecycle, tokens.forKeyspace(settings.clusterId()), observer, hosting);
        var replica = Replica.open(settings, resources, node, store);
        lifecycle.add(local.serve(replica.serve()));
        return replica;
    }

    private ReplicaResources resources(
            Lifecycle lifecycle, Tokens itsTokens, ServerInterceptor observer, Hosting hosting) {
        return new ReplicaResources(
                lifecycle,
                process,
                process,
                process::after,
                process.random(),
                this::read,
                new LargeRequests(this::read, Integer.MAX_VALUE),
                Runnable::run,
                itsTokens,
                RESULT_BYTES,
                observer,
                new CompositeMeterRegistry(),
                Map::of,
                hosting);
    }

    private static <Q, A> ServerCall.Listener<Q> unobserved(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return next.startCall(call, headers);
    }

    private void executeCall(Runnable step) {
        process.execute(() -> {
            isInCall = true;
            step.run();
            isInCall = false;
        });
    }

    /** Delays a serializable read, which comes straight from its call, until the middle of a write, to expose torn reads. */
    private void read(Runnable read) {
        if (!isInCall || !interleavesReads.getAsBoolean()) {
            read.run();
            return;
        }
        var moment = process.after(NEXT_WRITE);
        var _ = moment.thenRun(read);
        interleaved
                .computeIfAbsent(steps + process.random().nextInt(STEPS_OF_A_WRITE), step -> new ArrayList<>())
                .add(moment);
    }

    /** The store of the first keyspace is about to put, delete or commit. */
    public void beforeStep() {
        var due = interleaved.remove(steps++);
        if (due != null) {
            due.forEach(moment -> moment.complete(null));
        }
    }

    public SimulatedProcess process() {
        return process;
    }

    public Replica first() {
        return first;
    }

    public Port clientPort() {
        return clientPort;
    }

    public Port peerPort() {
        return peerPort;
    }
}
