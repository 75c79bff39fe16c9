package io.raftkv.raft.transport;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import io.raftkv.raft.internal.http2.ClientChannel;
import io.raftkv.raft.internal.transport.SendMethod;
import io.raftkv.raft.internal.transport.TransportContext;
import io.raftkv.raft.internal.transport.proto.RaftProto;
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

    private final PeerLink owner;
    private final @Nullable SslContext security;
    private final ClientChannel channel;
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
        var socket = new Bootstrap()
                .group(loop)
                .channel(context.loops().socketType())
                .remoteAddress(address);
        var tls = context.tls();
        security = tls == null ? null : tls.clientFor(server);
        channel = context.http2()
                .newChannel(socket, context.connectionSettings(), security, server, CONNECT_TIMEOUT_MILLIS);
        call = channel.newCall(SendMethod.SENDER);
        var _ = loop.schedule(this::checkWelcomed, WELCOME_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Null for plain text. */
    @Nullable
    SslContext security() {
        return security;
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
        channel.close();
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
