package io.raftkv.raft.http2;

import static java.util.Objects.requireNonNull;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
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
import io.netty.util.AsciiString;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call with a connection of its own. They begin and end together, and nothing is tried again. All methods must be called
 * on the connection's event loop, which also calls the listener.
 *
 * @param <Q> the type of requests
 * @param <A> the type of responses
 */
final class SingleCall<Q, A> extends ClientCall<Q, A> {

    private static final int STREAM = 1;

    private final Bootstrap socket;
    private final ConnectionSettings settings;
    private final @Nullable SslContext tls;
    private final String authority;
    private final MethodDescriptor<Q, A> method;
    private final int readyBelowBytes;

    /** What was asked of the stream before the connection was there. */
    private final List<Consumer<Stream>> postponed = new ArrayList<>();

    private @Nullable Listener<A> listener;
    private @Nullable Channel channel;
    private @Nullable Stream stream;
    private boolean isClosed;

    /**
     * Prepares a call; {@link #start} connects.
     *
     * @param socket has one event loop, the type of socket and the server's address
     * @param tls null for plain text
     * @param authority the server's {@code host:port}; with TLS, its certificate must name the host
     * @param readyBelowBytes how much may wait to be sent before {@link #isReady} becomes false
     */
    SingleCall(
            Bootstrap socket,
            ConnectionSettings settings,
            @Nullable SslContext tls,
            String authority,
            MethodDescriptor<Q, A> method,
            int readyBelowBytes) {
        this.socket = socket;
        this.settings = settings;
        this.tls = tls;
        this.authority = authority;
        this.method = method;
        this.readyBelowBytes = readyBelowBytes;
    }

    @Override
    public void start(Listener<A> responses, Metadata headers) {
        listener = responses;
        var block =
                HeaderBlocks.request(tls == null ? "http" : "https", authority, method.getFullMethodName(), headers);
        send(new Stream.Headers(block, false));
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
                close(Status.UNAVAILABLE.withCause(attempt.cause()), new Metadata());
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

    @Override
    public void request(int messages) {
        withStream(open -> open.request(messages));
    }

    @Override
    public void sendMessage(Q message) {
        withStream(open -> {
            open.send(new Stream.Data(
                    GrpcFraming.frame(
                            method.streamRequest(message), open.connection().allocator()),
                    false));
            open.flush();
        });
    }

    @Override
    public void halfClose() {
        send(new Stream.Data(Unpooled.EMPTY_BUFFER, true));
    }

    @Override
    public boolean isReady() {
        return stream != null && stream.isReady();
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        close(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
    }

    private void send(Stream.Part part) {
        withStream(open -> {
            open.send(part);
            open.flush();
        });
    }

    private void withStream(Consumer<Stream> action) {
        if (stream == null) {
            postponed.add(action);
        } else {
            action.accept(stream);
        }
    }

    /** The listener is told in a task of its own, so never within one of its own calls. */
    private void close(Status status, Metadata trailers) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (stream != null) {
            stream.end();
        }
        if (channel != null && channel.isRegistered()) {
            var unused = channel.close();
        }
        var told = listener;
        var loop = socket.config().group();
        if (told != null && !loop.isShuttingDown()) {
            loop.execute(() -> told.onClose(status, trailers));
        }
    }

    private final class ClientConnection extends GrpcConnection {

        ClientConnection() {
            super(settings);
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            if (tls == null) {
                begin();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslHandshakeCompletionEvent handshake) {
                if (handshake.isSuccess()) {
                    begin();
                } else {
                    close(Status.UNAVAILABLE.withCause(handshake.cause()));
                }
            }
        }

        private void begin() {
            if (isClosed || stream != null) {
                return;
            }
            frames().preface();
            introduce(new Http2Settings().pushEnabled(false));
            var opened = new ClientStream(this);
            opened.setReadyBelow(readyBelowBytes);
            open(opened);
            stream = opened;
            postponed.forEach(action -> action.accept(opened));
            postponed.clear();
            opened.onReady();
        }

        @Override
        boolean skipPreface(ByteBuf in) {
            return true;
        }

        @Override
        int lastStream() {
            return STREAM;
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
            if (last < STREAM) {
                close(reason);
            }
        }

        @Override
        void onReset(int id) {}

        @Override
        void onClosed(Status reason) {
            SingleCall.this.close(reason, new Metadata());
        }

        @Override
        boolean isFinished() {
            return false;
        }
    }

    private final class ClientStream extends Stream {

        private Metadata trailers = new Metadata();

        ClientStream(GrpcConnection connection) {
            super(STREAM, connection);
        }

        @Override
        void onHeaders(Http2Headers headers, boolean isLast) {
            var code = headers.status();
            if (code != null && !AsciiString.contentEquals("200", code)) {
                onBroken(Status.UNAVAILABLE.withDescription("the server answered with the HTTP status " + code));
            } else if (isLast) {
                trailers = HeaderBlocks.metadata(headers);
                var status = HeaderBlocks.status(trailers);
                if (!status.isOk()) {
                    close(status, trailers);
                }
            } else {
                requireNonNull(listener).onHeaders(HeaderBlocks.metadata(headers));
            }
        }

        @Override
        void onMessage(InputStream message) {
            requireNonNull(listener).onMessage(method.parseResponse(message));
        }

        @Override
        void onPeerFinished() {
            close(HeaderBlocks.status(trailers), trailers);
        }

        @Override
        void onReady() {
            requireNonNull(listener).onReady();
        }

        @Override
        void onSentAll() {}

        @Override
        void onBadMessage(Status reason) {
            onBroken(reason);
        }

        @Override
        void onBroken(Status reason) {
            close(reason, new Metadata());
        }
    }
}
