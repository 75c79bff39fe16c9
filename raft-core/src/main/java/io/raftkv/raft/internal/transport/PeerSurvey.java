package io.raftkv.raft.internal.transport;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ServerCalls;
import io.raftkv.common.EventLoops;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import io.raftkv.raft.internal.transport.proto.RaftTransportGrpc;
import io.raftkv.raft.transport.ListenException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Finds running servers, before a cluster is created. It asks those whose addresses are known. It also listens on this
 * server's peer port: a server that has lost its disk knows nobody, but the members keep trying to connect to it.
 *
 * <p>Safe for use by any thread. Close it before the transport starts.
 */
public final class PeerSurvey implements AutoCloseable {
    /** Set this system property to {@code false} to skip the wait for connections, where no earlier cluster can be running. */
    public static final String WAIT_PROPERTY = "raftkv.wait-for-members";

    /** Twice the longest default pause between a member's attempts to connect. */
    public static final Duration DEFAULT_WAIT = Duration.ofSeconds(2);

    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    // These limit the memory that callers can take.
    private static final int MAX_CALLERS = 64;
    private static final int MAX_STATE_BYTES = 16 << 10;

    private record Caller(PeerState state, long heardAtNanos) {}

    private final PeerChannels channels;
    private final PeerState own;
    private final Duration wait;
    private final EventLoops threads = EventLoops.forPeers("raft-peer-port");
    private final List<Server> servers = new CopyOnWriteArrayList<>();

    /** By cluster id and server id. Guarded by this object's lock. */
    private final LinkedHashMap<List<Long>, Caller> callers = new LinkedHashMap<>();

    private volatile long listensSinceNanos;

    /**
     * A survey that does not listen yet.
     *
     * @param own what the others are told
     * @param wait how long it takes until every running member has tried to connect
     */
    public PeerSurvey(PeerChannels channels, PeerState own, Duration wait) {
        this.channels = channels;
        this.own = own;
        this.wait = wait;
    }

    /**
     * Listens on an address of the peer port. Streams of peers are refused as if this server were down.
     *
     * @param services further ones to offer there; they must not block
     * @throws ListenException if that fails
     */
    public void listen(InetSocketAddress address, BindableService... services) {
        var all = new ArrayList<>(List.of(serviceWithoutNode(own, this::hear)));
        Stream.of(services).map(BindableService::bindService).forEach(all::add);
        servers.add(channels.listen(address, all, threads));
        listensSinceNanos = System.nanoTime();
    }

    /** How much longer it must listen until {@link #callers} is complete. */
    public Duration remainingWait() {
        Duration remaining = wait.minusNanos(System.nanoTime() - listensSinceNanos);
        boolean waits = !servers.isEmpty() && !"false".equals(System.getProperty(WAIT_PROPERTY));
        return waits && remaining.isPositive() ? remaining : Duration.ZERO;
    }

    /** The servers with data that have connected recently. */
    public synchronized List<PeerState> callers() {
        long now = System.nanoTime();
        callers.values().removeIf(caller -> now - caller.heardAtNanos() > 2 * wait.toNanos());
        return callers.values().stream().map(Caller::state).toList();
    }

    private synchronized void hear(PeerState state) {
        if (state.hasData()
                && state.id() != 0
                && !state.equals(own)
                && state.encode().getSerializedSize() <= MAX_STATE_BYTES) {
            callers.putLast(List.of(state.clusterId(), state.id()), new Caller(state, System.nanoTime()));
            if (callers.size() > MAX_CALLERS) {
                callers.pollFirstEntry();
            }
        }
    }

    /**
     * The running servers that have data or may have some, each once. Blocks for the {@link #remainingWait}, and for some
     * seconds more if a server does not answer.
     *
     * @param addresses those to ask, as in a configuration
     */
    public List<PeerState> run(Collection<String> addresses) throws InterruptedException {
        var found = new ArrayList<>(askAll(addresses));
        if (remainingWait().isPositive()) {
            Thread.sleep(remainingWait());
            // A server that is starting closes its port for a moment, between its own survey and its transport.
            found.removeIf(peer -> peer.id() == 0);
            found.addAll(0, askAll(addresses));
        }
        synchronized (this) {
            callers.values().forEach(caller -> found.add(caller.state()));
        }
        var seen = new HashSet<List<Long>>();
        found.removeIf(peer -> peer.id() != 0 && !seen.add(List.of(peer.clusterId(), peer.id())));
        return found;
    }

    private List<PeerState> askAll(Collection<String> addresses) throws InterruptedException {
        var questions = addresses.stream()
                .filter(address -> !address.isBlank())
                .flatMap(address -> Addresses.parse(address).stream())
                .distinct()
                .<Callable<PeerState>>map(address -> () -> ask(address))
                .toList();
        try (var askers = Executors.newThreadPerTaskExecutor(
                Thread.ofPlatform().daemon().name("raft-survey").factory())) {
            return askers.invokeAll(questions).stream()
                    .map(Future::resultNow)
                    .filter(PeerState::hasData)
                    .toList();
        }
    }

    private PeerState ask(InetSocketAddress address) {
        if (!PeerChannels.listens(address)) {
            return PeerState.EMPTY;
        }
        try (var connection = channels.connect(address)) {
            var answer = connection.ask(RaftTransportGrpc.getProbeMethod(), own.encode(), ANSWER_TIMEOUT);
            return answer.equals(own.encode()) ? PeerState.EMPTY : PeerState.decode(Addresses.print(address), answer);
        } catch (StatusException noAnswer) {
            return PeerChannels.listens(address) ? PeerState.unidentified(Addresses.print(address)) : PeerState.EMPTY;
        }
    }

    /** The service of the peer port, given what handles the streams and what answers a probe. */
    public static ServerServiceDefinition service(
            ServerCallHandler<byte[], RaftProto.Welcome> streams, UnaryOperator<PeerState> probes) {
        return ServerServiceDefinition.builder(RaftTransportGrpc.SERVICE_NAME)
                .addMethod(SendMethod.RECEIVER, streams)
                .addMethod(RaftTransportGrpc.getProbeMethod(), ServerCalls.asyncUnaryCall((caller, answers) -> {
                    answers.onNext(probes.apply(PeerState.decode(caller.getAddress(), caller))
                            .encode());
                    answers.onCompleted();
                }))
                .build();
    }

    static ServerServiceDefinition serviceWithoutNode(PeerState own, Consumer<PeerState> onCaller) {
        return service((call, headers) -> refuseAfterHello(call, onCaller), caller -> {
            onCaller.accept(caller);
            return own;
        });
    }

    private static ServerCall.Listener<byte[]> refuseAfterHello(
            ServerCall<byte[], RaftProto.Welcome> call, Consumer<PeerState> onCaller) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] message) {
                try {
                    RaftProto.Envelope first = MessageDecoder.parse(message);
                    if (first.hasHello()) {
                        onCaller.accept(PeerState.ofHello(first));
                    }
                } catch (MalformedMessageException e) {
                    // The caller is not a member of any cluster.
                }
                call.close(Status.UNAVAILABLE.withDescription("the server there is not a member yet"), new Metadata());
            }
        };
    }

    /** Returns when the ports are free, even if the thread is interrupted. */
    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
        threads.close();
    }
}
