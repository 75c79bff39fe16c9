package io.raftkv.raft.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.raftkv.raft.http2.Http2;
import io.raftkv.raft.http2.SingleCall;
import io.raftkv.raft.transport.proto.RaftProto;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to connect to a peer and, if the peer accepts it, the stream that carries messages to the peer. It is one
 * connection with one call, which end together. Each attempt is a new object, because gRPC's own reconnection waits too
 * long for an election and does not report why it failed.
 *
 * <p>Everything runs on the event loop passed to the constructor, including the calls by and to the owner.
 */
final class OutgoingStream extends ClientCall.Listener<RaftProto.Welcome> {

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** The kernel still accepts connections for a suspended process, so the Welcome needs a timeout, too. */
    private static final int WELCOME_TIMEOUT_MILLIS = 2_000;

    /** Bytes that gRPC may buffer before further messages wait in this transport's queue, where they are counted. */
    private static final int READY_BYTES = 1 << 20;

    private final PeerLink owner;

    /** The connection, if grpc-netty provides it; a {@link SingleCall} has its own. */
    private final @Nullable ManagedChannel channel;

    private final ClientCall<RaftProto.Envelope, RaftProto.Welcome> call;
    private boolean welcomed;
    private boolean ended;

    /**
     * Prepares an attempt; {@link #start} begins it.
     *
     * @param address an address without a host name
     * @param server the peer's {@code host:port} as configured, which must be in the peer's certificate if TLS is used
     */
    OutgoingStream(InetSocketAddress address, String server, EventLoop loop, TransportContext context, PeerLink owner) {
        this.owner = owner;
        if (context.http2() == Http2.LEAN) {
            channel = null;
            call = leanCall(address, server, loop, context);
        } else {
            channel = grpcChannel(address, server, loop, context);
            call = channel.newCall(SendMethod.SENDER, CallOptions.DEFAULT.withOnReadyThreshold(READY_BYTES));
        }
        var unused = loop.schedule(this::checkWelcomed, WELCOME_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static ClientCall<RaftProto.Envelope, RaftProto.Welcome> leanCall(
            InetSocketAddress address, String server, EventLoop loop, TransportContext context) {
        var settings = context.connectionSettings();
        var socket = new Bootstrap()
                .group(loop)
                .channel(context.loops().channelType())
                .remoteAddress(address)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS);
        if (Epoll.isAvailable()) {
            socket.option(EpollChannelOption.TCP_USER_TIMEOUT, (int)
                    settings.pingTimeout().toMillis());
        }
        var tls = context.tls();
        return new SingleCall<>(
                socket,
                settings,
                tls == null
                        ? null
                        : opened -> tls.newClientHandler(
                                opened, Addresses.parse(server).getFirst()),
                server,
                SendMethod.SENDER,
                READY_BYTES);
    }

    private static ManagedChannel grpcChannel(
            InetSocketAddress address, String server, EventLoop loop, TransportContext context) {
        var settings = context.connectionSettings();
        return PeerChannels.secured(NettyChannelBuilder.forAddress(address), context.tls())
                .overrideAuthority(server)
                .eventLoopGroup(loop)
                .channelType(context.loops().channelType(), InetSocketAddress.class)
                .directExecutor()
                .offloadExecutor(loop)
                .disableRetry()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .keepAliveTime(settings.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(settings.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .maxInboundMessageSize(settings.maxMessageBytes())
                .build();
    }

    /** Connects and sends the Hello. */
    void start(RaftProto.Envelope hello) {
        call.start(this, new Metadata());
        call.request(1);
        call.sendMessage(hello);
    }

    /** Whether the peer accepts messages and has received most of what was sent. */
    boolean isReady() {
        return welcomed && !ended && call.isReady();
    }

    /** Writes a message. Several messages written in one task of the event loop share one flush. */
    void write(RaftProto.Envelope message) {
        call.sendMessage(message);
    }

    /** Ends the stream and its connection. The owner receives no more events. */
    void close() {
        ended = true;
        call.cancel("closed by the sender", null);
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    @Override
    public void onMessage(RaftProto.Welcome welcome) {
        if (!ended && !welcomed) {
            welcomed = true;
            owner.onWelcome(this, welcome);
        }
    }

    @Override
    public void onReady() {
        if (isReady()) {
            owner.onReady(this);
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        end(status.isOk() ? Status.UNAVAILABLE.withDescription("the peer closed the stream") : status);
    }

    private void checkWelcomed() {
        if (!welcomed) {
            end(Status.DEADLINE_EXCEEDED.withDescription("no answer within " + WELCOME_TIMEOUT_MILLIS + " ms"));
        }
    }

    /** Ends the stream and its connection, and reports the reason to the owner. */
    void end(Status reason) {
        if (!ended) {
            close();
            owner.onEnd(this, reason);
        }
    }
}
