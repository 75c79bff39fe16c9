package io.raftkv.raft.internal.http2;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.jspecify.annotations.Nullable;

/** This package's {@link ClientChannel}. It connects only once: after the connection has ended, each call fails. */
final class LeanChannel implements ClientChannel {

    private final Bootstrap socket;
    private final ConnectionSettings settings;
    private final @Nullable SslContext tls;
    private final String authority;

    private @Nullable Channel channel;
    private @Nullable ClientConnection connection;

    /** The call that waits for the connection. */
    private @Nullable OutgoingCall<?, ?> waiting;

    /** Why no further call can start; null until then. */
    private @Nullable Status end;

    private volatile boolean isConnected;
    private volatile boolean hasReachedServer;

    /**
     * Prepares a channel.
     *
     * @param socket has one event loop, the type of socket and the server's address
     * @param tls null for plain text
     * @param authority the server's {@code host:port}; with TLS, its certificate must name the host
     */
    LeanChannel(Bootstrap socket, ConnectionSettings settings, @Nullable SslContext tls, String authority) {
        this.socket = socket;
        this.settings = settings;
        this.tls = tls;
        this.authority = authority;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method) {
        return new OutgoingCall<>(this, socket.config().group(), method);
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public boolean hasReachedServer() {
        return hasReachedServer;
    }

    @Override
    public void close() {
        var reason = Status.CANCELLED.withDescription("closed by this side");
        if (connection != null) {
            connection.close(reason);
        } else {
            abandon(reason);
        }
    }

    /** The encoded headers that begin a call. */
    byte[] requestHeaders(MethodDescriptor<?, ?> method, Metadata headers) {
        return HeaderBlocks.request(tls == null ? "http" : "https", authority, method.getFullMethodName(), headers);
    }

    /** Gives a call its stream as soon as there is a connection, or fails it. */
    void start(OutgoingCall<?, ?> call) {
        if (end != null) {
            call.fail(end);
        } else if (connection != null) {
            connection.begin(call);
        } else if (waiting == null) {
            waiting = call;
            connect();
        } else {
            throw new IllegalStateException("the previous call has not ended");
        }
    }

    private void connect() {
        var connecting = socket.option(ChannelOption.SO_KEEPALIVE, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel opened) {
                        if (tls != null) {
                            opened.pipeline().addLast(newTlsHandler(tls, opened));
                        }
                        opened.pipeline().addLast(new ClientConnection());
                    }
                })
                .connect();
        channel = connecting.channel();
        connecting.addListener(attempt -> {
            if (!attempt.isSuccess()) {
                abandon(Status.UNAVAILABLE.withCause(attempt.cause()));
            }
        });
    }

    private SslHandler newTlsHandler(SslContext context, Channel opened) {
        int colon = authority.lastIndexOf(':');
        String host = authority.substring(0, colon).replace("[", "").replace("]", "");
        var engine = context.newEngine(opened.alloc(), host, Integer.parseInt(authority.substring(colon + 1)));
        var parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return new SslHandler(engine);
    }

    /** Fails the call that waits and all later ones, and closes the socket. */
    private void abandon(Status reason) {
        refuseCalls(reason);
        var call = waiting;
        waiting = null;
        if (call != null) {
            call.fail(reason);
        }
        if (channel != null && channel.isRegistered()) {
            var _ = channel.close();
        }
    }

    private void refuseCalls(Status reason) {
        isConnected = false;
        if (end == null) {
            end = reason;
        }
    }

    private final class ClientConnection extends GrpcConnection {

        /** A client's streams have odd ids. */
        private int lastStream = -1;

        ClientConnection() {
            super(settings);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (tls == null) {
                greet();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    greet();
                } else {
                    close(Status.UNAVAILABLE.withCause(handshake.cause()));
                }
            }
        }

        private void greet() {
            var call = waiting;
            if (call == null) {
                return;
            }
            waiting = null;
            connection = this;
            isConnected = true;
            frames().preface();
            introduce(new Http2Settings().pushEnabled(false));
            begin(call);
        }

        void begin(OutgoingCall<?, ?> call) {
            lastStream += 2;
            call.open(lastStream, this);
        }

        @Override
        boolean skipPreface(ByteBuf in) {
            hasReachedServer = true;
            return true;
        }

        @Override
        int lastStream() {
            return Math.max(0, lastStream);
        }

        @Override
        void onNewStream(int id, Http2Headers headers, boolean isLast) throws Http2Exception {
            throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "headers for stream %d", id);
        }

        @Override
        void onPing(long payload) {
            answers().answerPing(payload);
        }

        @Override
        void onPingAnswer(long payload) {}

        @Override
        void onGoAway(int last, Status reason) {
            refuseCalls(reason);
            if (last < lastStream) {
                close(reason);
            }
        }

        @Override
        void onReset(int id) {}

        @Override
        void onClosed(Status reason) {
            abandon(reason);
        }

        @Override
        boolean isFinished() {
            return end != null;
        }
    }
}
