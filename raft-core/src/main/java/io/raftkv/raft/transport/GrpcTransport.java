package io.raftkv.raft.transport;

import static io.raftkv.raft.transport.GrpcTransportConfig.hex;

import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.common.EventLoops;
import io.raftkv.common.Internal;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.internal.http2.Http2;
import io.raftkv.raft.internal.transport.HostLookup;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.LogLimiter;
import io.raftkv.raft.internal.transport.MessageDecoder;
import io.raftkv.raft.internal.transport.PeerChannels;
import io.raftkv.raft.internal.transport.PeerState;
import io.raftkv.raft.internal.transport.PeerSurvey;
import io.raftkv.raft.internal.transport.RoutedMessageCodec;
import io.raftkv.raft.internal.transport.TransportContext;
import io.raftkv.raft.snapshot.SnapshotPart;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The real network. It uses gRPC streams: for each {@link Lane}, one to each peer and one from each peer.
 *
 * <p>One or two event loops do all the work for all connections. gRPC calls this transport on the event loop that
 * received the bytes. There the message is decoded and passed to the {@link Transport.Receiver}. See {@link PeerLink}
 * for sending, and {@link MessageDecoder} for received payloads.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class GrpcTransport implements SharedTransport {

    private static final long STOP_MILLIS = 300;

    /** Longer than the second for which a server waits until a client has seen its GOAWAY. */
    private static final long DRAIN_MILLIS = 1_500;

    /** More than all the fields around the entries or the snapshot chunk of a message. */
    private static final int ENVELOPE_BYTES = 256;

    private final GrpcTransportConfig config;
    private final PeerChannels channels;
    private final EventLoops loops;
    private final TransportContext context;
    private final PeerTable peers;
    private final RoutedMessageCodec codec;
    private volatile @Nullable BiConsumer<RoutedMessage, Map<Long, Long>> routedReceiver;
    private volatile Receiver ownReceiver = Receiver.NONE;
    private volatile LongConsumer suspectListener = host -> {};
    private volatile Runnable ownMessageListener = () -> {};
    private final List<Server> servers = new ArrayList<>();
    private volatile @Nullable IncomingStreams streams;
    private final AtomicBoolean closed = new AtomicBoolean();

    /**
     * Prepares a transport. No thread runs and no socket is opened before {@link #start}.
     *
     * @param registry receives the meters, which the package description lists
     * @throws IllegalArgumentException if a file of {@link GrpcTransportConfig#security} cannot be used, with the field
     *     and the file
     * @throws IllegalStateException if the class path has a version of Netty, gRPC or protobuf that cannot work
     */
    public GrpcTransport(GrpcTransportConfig config, MeterRegistry registry) {
        this(config, registry, HostLookup.SYSTEM);
    }

    /** Uses another way to look up the addresses of peers. */
    GrpcTransport(GrpcTransportConfig config, MeterRegistry registry, HostLookup hosts) {
        this(config, registry, hosts, new PeerChannels(config.security()), hex(config.self()));
    }

    /**
     * Creates a transport on the channels that a server shares with its other calls to peers.
     *
     * @hidden
     */
    @Internal
    public GrpcTransport(
            GrpcTransportConfig config, MeterRegistry registry, HostLookup hosts, PeerChannels channels, String name) {
        this.config = config;
        this.channels = channels;
        var http2 = Http2.chosen();
        loops = EventLoops.forPeers("raft-transport-" + name);
        context = new TransportContext(
                config,
                registry,
                loops,
                http2,
                channels.tls(),
                hosts,
                new LogLimiter(System::nanoTime),
                new AtomicReference<>(Introductions.NONE),
                this::suspect);
        peers = new PeerTable(context);
        codec = new RoutedMessageCodec(context.envelopes());
    }

    /**
     * {@inheritDoc} The event loops call the receiver.
     *
     * @throws ListenException if this server cannot listen on one of its addresses; the transport is then closed
     */
    @Override
    public void start(Receiver receiver) {
        start(receiver, Introductions.NONE);
    }

    /**
     * Starts a transport that carries only routed messages, between the hosts in {@link GrpcTransportConfig#peers}.
     *
     * @throws ListenException if this server cannot listen on one of its addresses; the transport is then closed
     */
    public void start() {
        start(Receiver.NONE);
    }

    @Override
    public int maxPayloadBytes() {
        return Math.max(1, config.maxMessageBytes() - ENVELOPE_BYTES);
    }

    @Override
    public boolean introduces() {
        return true;
    }

    @Override
    public void start(Receiver receiver, Introductions introductions) {
        ownReceiver = receiver;
        context.introductions().set(introductions);
        channels.speakFor(context);
        var incoming = new IncomingStreams(context, peers, receiver, () -> routedReceiver);
        streams = incoming;
        for (var address : config.listenAddresses()) {
            listen(address, incoming);
        }
        peers.start(incoming::left);
    }

    /**
     * {@inheritDoc} Messages to a removed member are still sent for about one second. Servers of the cluster that were
     * never named are heard and answered too, because they may know a later configuration than this server.
     *
     * @param addresses {@code host:port}, or {@code http://host:port}, or several of them separated by commas, which
     *     are tried in turn. An empty text means the address in {@link GrpcTransportConfig#peers}. A peer with an
     *     invalid address cannot be reached
     */
    @Override
    public void setPeers(Map<Long, String> addresses) {
        peers.set(addresses);
    }

    @Override
    public void introduceAgain() {
        peers.introduceAgain();
    }

    @Override
    public void send(SnapshotPart part) {
        carry(codec.of(part));
    }

    @Override
    public void send(Message message) {
        ownMessageListener.run();
        carry(codec.of(message));
    }

    @Override
    public void carry(RoutedMessage routed) {
        carry(routed, Map.of());
    }

    @Override
    public void carry(RoutedMessage routed, Map<Long, Long> nonces) {
        var lanes = peers.find(routed.to());
        if (lanes != null) {
            lanes.send(routed, nonces);
        }
    }

    @Override
    public long ownGroup() {
        return config.groupId();
    }

    @Override
    public void onRoutedMessage(Consumer<RoutedMessage> receiver) {
        onRoutedMessageWithNonces((routed, nonces) -> receiver.accept(routed));
    }

    @Override
    public void onRoutedMessageWithNonces(BiConsumer<RoutedMessage, Map<Long, Long>> receiver) {
        routedReceiver = receiver;
    }

    @Override
    public void onSuspect(LongConsumer listener) {
        suspectListener = listener;
    }

    private void suspect(long peer) {
        ownReceiver.suspect(peer);
        suspectListener.accept(peer);
    }

    @Override
    public void beforeOwnMessage(Runnable listener) {
        ownMessageListener = listener;
    }

    /**
     * The addresses at which peers currently reach this server, {@code host:port} by peer, as their configuration names
     * them. Peers of earlier releases are missing. Any thread may call it.
     */
    public Map<Long, String> reachedAt() {
        var incoming = streams;
        return incoming == null ? Map.of() : incoming.reachedAt();
    }

    /** The {@link Introductions#nonces} of this server; none before {@link #start}. Any thread may call it. */
    public Map<Long, Long> nonces() {
        return context.currentIntroductions().nonces();
    }

    /**
     * Stops sending and receiving. Returns when the threads have stopped, in less than a second, or after some seconds if
     * a receiver blocks one. Calls of {@link GrpcTransportConfig#services} get 1.5 s more to finish. Must not be called by these threads.
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        var linksClosed = peers.close();
        linksClosed.forEach(future -> future.awaitUninterruptibly(STOP_MILLIS));
        var incoming = streams;
        if (incoming != null) {
            incoming.close();
        }
        if (!config.services().isEmpty()) {
            // A GOAWAY tells their callers which calls were not processed, and can be sent elsewhere (RFC 9113, 6.8).
            servers.forEach(Server::shutdown);
            servers.forEach(server -> awaitTermination(server, DRAIN_MILLIS));
        }
        servers.forEach(Server::shutdownNow);
        servers.forEach(server -> awaitTermination(server, STOP_MILLIS));
        loops.close();
    }

    private void listen(InetSocketAddress address, IncomingStreams incoming) {
        var services = new ArrayList<ServerServiceDefinition>();
        services.add(PeerSurvey.service(incoming, caller -> PeerState.of(config, context.currentIntroductions())));
        config.services().forEach(service -> services.add(ServerInterceptors.intercept(service, incoming)));
        var server = channels.newServer(
                context.http2(), address, loops, context.connectionSettings(), services, incoming::refusedTls);
        try {
            server.start();
        } catch (IOException e) {
            close();
            throw new ListenException(address, e);
        }
        servers.add(server);
    }

    private static void awaitTermination(Server server, long millis) {
        try {
            server.awaitTermination(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
