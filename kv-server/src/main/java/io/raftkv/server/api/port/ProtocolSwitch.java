package io.raftkv.server.api.port;

import io.grpc.Grpc;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AsciiString;
import io.raftkv.raft.internal.http2.ConnectionSettings;
import io.raftkv.raft.internal.http2.ServerStreams;
import io.raftkv.server.api.flow.ChargedConnection;
import io.raftkv.server.api.flow.RequestFrames;
import io.raftkv.server.api.json.HttpApi;
import io.raftkv.server.budget.MemoryBudget;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves HTTP/2 and HTTP/1.1 on one port, with or without TLS, as etcd does. A connection that begins with the HTTP/2
 * preface carries gRPC and the {@link HttpApi}, any other only the latter. Each gets its account in the budget.
 *
 * <p>Its handler removes itself from the pipeline after the first packet, so it causes no further cost. For grpc-netty it
 * takes the place of the TLS negotiation, an extension point in its {@code Internal...} classes.
 */
final class ProtocolSwitch implements InternalProtocolNegotiator.ProtocolNegotiator {

    /** The first bytes of every HTTP/2 connection (RFC 9113, 3.4). HTTP/1.1 has no method PRI. */
    private static final byte[] HTTP_2_PREFACE = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    /** How long a new connection may stay silent; as long as gRPC allows. */
    private static final long SILENCE_SECONDS = 120;

    private final InternalProtocolNegotiator.ProtocolNegotiator grpc = InternalProtocolNegotiators.serverPlaintext();
    private final HttpApi http;
    private final ConnectionSettings settings;
    private final ConnectionLimit limit;
    private final MemoryBudget budget;
    private final @Nullable SecuredChannels tls;

    /**
     * A switch for the connections of one port.
     *
     * @param limit refuses connections if there are too many
     * @param tls adds TLS to connections; null for connections without it
     */
    ProtocolSwitch(
            HttpApi http,
            ConnectionSettings settings,
            ConnectionLimit limit,
            MemoryBudget budget,
            @Nullable SecuredChannels tls) {
        this.http = http;
        this.settings = settings;
        this.limit = limit;
        this.budget = budget;
        this.tls = tls;
    }

    /** Sets up a connection of a {@link io.raftkv.raft.internal.http2.GrpcServer}. */
    void addTo(Channel connection, ChannelHandler http2) {
        connection.pipeline().addLast(new FirstBytes() {
            @Override
            void addGrpcAfter(ChannelHandlerContext context) {
                serve((ServerStreams) http2, context.channel());
                context.pipeline().addAfter(context.name(), null, http2);
            }
        });
    }

    private void serve(ServerStreams streams, Channel connection) {
        var account = ChargedConnection.addTo(connection, budget);
        streams.observe(
                frames -> new RequestFrames(frames, account, connection.eventLoop(), settings.maxMessageBytes()));
        streams.serveOthers((headers, response) -> http.http2(headers, response, connection, account));
    }

    @Override
    public AsciiString scheme() {
        return grpc.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpcHandler) {
        return new Negotiation(grpcHandler);
    }

    @Override
    public void close() {
        grpc.close();
    }

    /**
     * Keeps the first bytes of a connection until they show which protocol it uses, then replaces itself with that
     * protocol's handlers.
     */
    private abstract class FirstBytes extends ByteToMessageDecoder {

        private @Nullable Future<?> timeout;

        abstract void addGrpcAfter(ChannelHandlerContext context);

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            if (!limit.accepts(context.channel())) {
                var _ = context.close();
                return;
            }
            if (tls != null) {
                tls.addBefore(context);
            }
            Runnable close = () -> {
                var _ = context.close();
            };
            timeout = context.executor().schedule(close, SILENCE_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext context) {
            if (timeout != null) {
                timeout.cancel(false);
            }
        }

        /** Netty passes all bytes read so far to the next handler when this one is removed. */
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            int length = Math.min(in.readableBytes(), HTTP_2_PREFACE.length);
            for (int i = 0; i < length; i++) {
                if (in.getByte(in.readerIndex() + i) != HTTP_2_PREFACE[i]) {
                    var handlers = http.http1(ChargedConnection.addTo(context.channel(), budget));
                    handlers.reversed().forEach(handler -> context.pipeline().addAfter(context.name(), null, handler));
                    context.pipeline().remove(this);
                    return;
                }
            }
            if (length == HTTP_2_PREFACE.length) {
                addGrpcAfter(context);
                context.pipeline().remove(this);
            }
        }

        /** The connection was reset, or its TLS handshake failed, which {@link SecuredChannels} logs. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var _ = context.close();
        }
    }

    /** The first bytes of a connection of grpc-netty. */
    private final class Negotiation extends FirstBytes {

        private final GrpcHttp2ConnectionHandler grpcHandler;
        private ProtocolNegotiationEvent startOfNegotiation = InternalProtocolNegotiationEvent.getDefault();

        Negotiation(GrpcHttp2ConnectionHandler grpcHandler) {
            this.grpcHandler = grpcHandler;
        }

        /**
         * gRPC fires the first event once to start the negotiation. It is passed on when the connection turns out to be
         * gRPC, with the TLS session, from which a service can tell the client's certificate.
         */
        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent start) {
                startOfNegotiation = start;
            } else if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
                var session = context.pipeline().get(SslHandler.class).engine().getSession();
                startOfNegotiation = InternalProtocolNegotiationEvent.withAttributes(
                        startOfNegotiation,
                        InternalProtocolNegotiationEvent.getAttributes(startOfNegotiation).toBuilder()
                                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)
                                .build());
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        @Override
        void addGrpcAfter(ChannelHandlerContext context) {
            serve(new GrpcNettyStreams(grpcHandler, settings.connectionWindowBytes()), context.channel());
            context.pipeline().addAfter(context.name(), null, grpc.newHandler(grpcHandler));
            context.pipeline().addAfter(context.name(), null, new PingAnswers());
            context.fireUserEventTriggered(startOfNegotiation);
        }
    }
}
