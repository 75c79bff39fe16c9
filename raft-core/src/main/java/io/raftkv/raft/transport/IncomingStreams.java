package io.raftkv.raft.transport;

import static io.raftkv.raft.transport.GrpcTransportConfig.hex;
import static java.util.Objects.requireNonNull;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.raftkv.raft.internal.transport.Addresses;
import io.raftkv.raft.internal.transport.CallerHello;
import io.raftkv.raft.internal.transport.Enumerations;
import io.raftkv.raft.internal.transport.Lane;
import io.raftkv.raft.internal.transport.MalformedMessageException;
import io.raftkv.raft.internal.transport.MessageDecoder;
import io.raftkv.raft.internal.transport.RoutedMessageCodec;
import io.raftkv.raft.internal.transport.SnapshotPartDecoder;
import io.raftkv.raft.internal.transport.TransportContext;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts streams from peers, at most one per peer and lane, and refuses all others. As an interceptor, it puts members that call
 * the port's other services through the same checks.
 */
final class IncomingStreams implements ServerCallHandler<byte[], RaftProto.Welcome>, ServerInterceptor {

    private static final Logger log = LoggerFactory.getLogger(IncomingStreams.class);

    /** The end of the text that tells peers that this server is shutting down normally. */
    static final String SHUTTING_DOWN = " is shutting down";

    /** Ends the stream of a server that has taken part before, and has lost its data since. */
    static final Status.Code REMEMBERED = Status.Code.DATA_LOSS;

    /** Ends the stream of a server whose removal is committed. No status of an HTTP proxy is translated to this code. */
    static final Status.Code REMOVED = Status.Code.NOT_FOUND;

    private record Key(long peer, Lane lane) {}

    private final TransportContext context;
    private final GrpcTransportConfig config;
    private final PeerTable peers;

    private final Transport.Receiver receiver;
    private final Supplier<@Nullable BiConsumer<RoutedMessage, Map<Long, Long>>> host;
    private final ConcurrentMap<Key, IncomingStream> streams = new ConcurrentHashMap<>();

    /** @param host supplies the receiver of other groups' messages, or null while this server hosts none */
    IncomingStreams(
            TransportContext context,
            PeerTable peers,
            Transport.Receiver receiver,
            Supplier<@Nullable BiConsumer<RoutedMessage, Map<Long, Long>>> host) {
        this.host = host;
        this.context = context;
        this.peers = peers;
        this.receiver = receiver;
        config = context.config();
        // An alert watches these two. Prometheus sees no increase in the first value of a series, so they begin at 0.
        List.of(Handshake.OTHER_CLUSTER, Handshake.OTHER_BOOTSTRAP).forEach(this::refusals);
    }

    @Override
    public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], RaftProto.Welcome> call, Metadata headers) {
        var stream = new IncomingStream(call, this);
        call.request(1);
        return stream;
    }

    /**
     * Admits the sender of a stream's first message, or ends the stream.
     *
     * @return the lanes to the sender; null if the stream was refused
     */
    @Nullable
    PeerLanes admit(IncomingStream stream, RaftProto.Envelope first) {
        var remote = stream.call().getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        var handshake = handshakeOf(stream.call());
        long peer = first.getFrom();
        var refusal = check(handshake, first);
        if (refusal != null) {
            stream.end(refuse(refusal, remote));
            if (refusal.equals(handshake.otherBootstrap()) && first.getHello().getHasLeader()) {
                if (first.getHello().getRemembersReceiver()) {
                    introductions().hearOfDuplicate(peer);
                } else {
                    introductions().hearConflict(peer, first.getHello().getNoncesMap());
                }
            }
            return null;
        }
        var lanes = peers.hear(peer, first.getHello().getAddress());
        if (peers.isClosed()) {
            stream.end(shuttingDown());
            return null;
        }
        if (lanes == null) {
            stream.end(refuse(handshake.unknownPeer(peer), remote));
            return null;
        }
        var key = new Key(
                peer, requireNonNull(Enumerations.decode(first.getHello().getLane())));
        var earlier = streams.put(key, stream);
        if (earlier != null) {
            earlier.end(Status.ABORTED.withDescription("server " + hex(peer) + " has connected again, from "
                    + Addresses.print(remote) + "; if it was not restarted, it is running twice"));
        }
        if (peers.find(peer) == null) {
            // The lanes were closed after the check, and only this method knows the stream.
            streams.remove(key, stream);
            stream.end(peers.isClosed() ? shuttingDown() : noMember(peer));
            return null;
        }
        return lanes;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var hello = headers.get(CallerHello.HEADER);
        var refusal = hello == null
                ? null
                : check(
                        handshakeOf(call),
                        hello.toBuilder().setTo(config.self()).build());
        if (refusal == null) {
            return next.startCall(call, headers);
        }
        // The other codes would make some callers believe that the service has answered.
        var status = refuse(refusal, call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        call.close(Status.FAILED_PRECONDITION.withDescription(status.getDescription()), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private Handshake handshakeOf(ServerCall<?, ?> call) {
        return new Handshake(
                config,
                Addresses.print(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)),
                Addresses.print(call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR)));
    }

    /** Why a server that introduces itself like this is refused; null if it is accepted. */
    private Handshake.@Nullable Refusal check(Handshake handshake, RaftProto.Envelope first) {
        var refusal = handshake.check(first);
        if (refusal != null) {
            return refusal;
        }
        long peer = first.getFrom();
        if (first.getHello().getIsNew() && introductions().remembers(peer)) {
            return handshake.remembered(peer);
        }
        if (Transport.Introductions.conflict(
                introductions().nonces(), first.getHello().getNoncesMap())) {
            return handshake.otherBootstrap();
        }
        boolean isRemoved =
                peers.find(peer) == null && !peers.isClosed() && introductions().wasRemoved(peer);
        return isRemoved ? handshake.removed(peer) : null;
    }

    /** What this server tells and remembers when a peer connects. */
    Transport.Introductions introductions() {
        return context.currentIntroductions();
    }

    /** The addresses at which peers have reached this server, by peer. */
    Map<Long, String> reachedAt() {
        var addresses = new TreeMap<Long, String>();
        streams.forEach((key, stream) -> {
            if (!stream.reachedAt().isEmpty()) {
                addresses.put(key.peer(), stream.reachedAt());
            }
        });
        return addresses;
    }

    /** Passes a peer's message on if it is valid. */
    void receive(long peer, Lane lane, RaftProto.Envelope envelope) throws MalformedMessageException {
        var routedReceiver = host.get();
        boolean isRouted = envelope.getGroupId() != config.groupId() || envelope.hasHostHeartbeat();
        if (routedReceiver != null && isRouted && envelope.getClusterId() == config.clusterId()) {
            routedReceiver.accept(
                    RoutedMessageCodec.decode(peer, config.self(), lane, envelope), envelope.getNoncesMap());
            return;
        }
        if (envelope.getClusterId() != config.clusterId()
                || envelope.getGroupId() != config.groupId()
                || envelope.getFrom() != peer
                || envelope.getTo() != config.self()) {
            throw new MalformedMessageException(
                    MalformedMessageException.Kind.MISADDRESSED,
                    "from server " + hex(envelope.getFrom()) + " to " + hex(envelope.getTo()) + " of cluster "
                            + hex(envelope.getClusterId()) + " and group " + hex(envelope.getGroupId()));
        }
        switch (lane) {
            case CONSENSUS -> receiver.receive(MessageDecoder.decode(envelope));
            case SNAPSHOT -> receiver.receive(SnapshotPartDecoder.decode(envelope));
        }
    }

    /** Records an invalid message from a peer. */
    void malformed(long peer, Lane lane, MalformedMessageException.Kind kind, @Nullable String reason) {
        if (context.logLimiter().isNews(List.of(peer, lane, kind))) {
            log.warn(
                    "dropped an invalid message; more of this kind will be dropped without a log message"
                            + " peer={} lane={} kind={} reason=\"{}\"",
                    hex(peer),
                    lane,
                    kind,
                    Addresses.oneLine(reason));
        }
    }

    /** The stream has ended. */
    void ended(long peer, Lane lane, IncomingStream stream) {
        streams.remove(new Key(peer, lane), stream);
        if (Arrays.stream(Lane.values()).noneMatch(each -> streams.containsKey(new Key(peer, each)))) {
            peers.silent(peer);
        }
    }

    /** Ends the streams of a server that is no longer a peer. */
    void left(long peer) {
        for (var lane : Lane.values()) {
            var stream = streams.get(new Key(peer, lane));
            if (stream != null) {
                stream.end(noMember(peer));
            }
        }
    }

    private Status noMember(long peer) {
        return Status.FAILED_PRECONDITION.withDescription(
                "server " + hex(peer) + " is no longer a member according to server " + hex(config.self()));
    }

    /** Ends all streams, so that peers learn at once that this server stops, and why. */
    void close() {
        streams.values().forEach(stream -> stream.end(shuttingDown()));
    }

    private Status shuttingDown() {
        return Status.UNAVAILABLE.withDescription("server " + hex(config.self()) + SHUTTING_DOWN);
    }

    /** A connection failed because the two sides could not agree on TLS. */
    void refusedTls(SocketAddress remote, String reason) {
        refusals("tls").increment();
        if (context.logLimiter().isNews(List.of(host(remote), reason))) {
            log.warn("refused a connection: TLS handshake with peer {} failed: {}", Addresses.print(remote), reason);
        }
    }

    /** Counts and logs a refusal, and returns its status. */
    private Status refuse(Handshake.Refusal refusal, @Nullable SocketAddress remote) {
        refusals(refusal.reason()).increment();
        if (context.logLimiter().isNews(List.of(host(remote), refusal.there()))) {
            log.warn("refused a connection: {}", refusal.here());
        }
        return refusal.code().toStatus().withDescription(refusal.there());
    }

    private Counter refusals(String reason) {
        return Counter.builder("raft.transport.refused.streams")
                .description("Refused streams, by reason")
                .tag("reason", reason)
                .register(context.registry());
    }

    /** Identifies a sender in the log limiter. Only the host counts, because each connection has another port. */
    private static String host(@Nullable SocketAddress remote) {
        return remote instanceof InetSocketAddress internet ? internet.getHostString() : "";
    }
}
