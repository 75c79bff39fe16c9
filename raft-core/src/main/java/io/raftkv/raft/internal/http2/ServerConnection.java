package io.raftkv.raft.internal.http2;

import static io.netty.handler.codec.http2.Http2Exception.connectionError;
import static io.netty.handler.codec.http2.Http2Exception.streamError;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's side of a connection. It turns requests into calls, and closes connections that abuse it. */
final class ServerConnection extends GrpcConnection implements ServerStreams {

    private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);

    /** A client that opens and resets streams makes a server work without ever reaching the limit of open calls. */
    static final int MAX_RESETS = 20_000;

    static final long RESET_PERIOD_NANOS = 10_000_000_000L;

    /** Unless they are served, requests that are not gRPC get only a refusal, so no client needs many of them at a time. */
    static final int MAX_OTHER_REQUESTS = 100;

    static final long INTRODUCTION_SECONDS = 120;

    /** The answer to this ping shows that the client has seen the first GOAWAY. */
    private static final long LAST_PING = 0x6c617374L;

    private static final long LAST_PING_MILLIS = 1_000;

    private final ServiceRegistry services;
    private final ClientPings pings = new ClientPings(this);

    private Attributes attributes = Attributes.EMPTY;
    private @Nullable Future<?> introductionTimer;
    private @Nullable BiFunction<Http2Headers, Response, Request> others;
    private boolean hasPreface;
    private int lastStream;
    private int otherRequests;
    private int resets;
    private long resetsSince;
    private boolean isDraining;

    /** The last stream that is served, once the client has been told. */
    private int lastServed = Integer.MAX_VALUE;

    ServerConnection(ConnectionSettings settings, ServiceRegistry services) {
        super(settings);
        this.services = services;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        super.handlerAdded(context);
        introductionTimer = context.executor()
                .schedule(
                        () -> {
                            if (!hasPeerSettings()) {
                                close(Status.UNAVAILABLE.withDescription("the client has not introduced itself"));
                            }
                        },
                        INTRODUCTION_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    boolean skipPreface(ByteBuf in) throws Http2Exception {
        if (hasPreface) {
            return true;
        }
        var preface = Http2CodecUtil.connectionPrefaceBuf();
        int length = Math.min(in.readableBytes(), preface.readableBytes());
        if (!ByteBufUtil.equals(in, in.readerIndex(), preface, preface.readerIndex(), length)) {
            throw connectionError(Http2Error.PROTOCOL_ERROR, "this port speaks HTTP/2");
        }
        hasPreface = length == preface.readableBytes();
        if (hasPreface) {
            in.skipBytes(length);
            attributes = describe(context());
            boolean isLimited = settings().maxStreams() < Integer.MAX_VALUE;
            introduce(
                    isLimited
                            ? new Http2Settings()
                                    .maxConcurrentStreams(settings().maxStreams())
                            : new Http2Settings());
        }
        return hasPreface;
    }

    private static Attributes describe(ChannelHandlerContext context) {
        var tls = context.pipeline().get(SslHandler.class);
        var attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, context.channel().remoteAddress())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, context.channel().localAddress());
        if (tls != null) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        return attributes.build();
    }

    /** The addresses of the connection, and its TLS session. */
    Attributes attributes() {
        return attributes;
    }

    @Override
    int lastStream() {
        return lastStream;
    }

    @Override
    void onNewStream(int id, Http2Headers headers, boolean isLast) throws Http2Exception {
        if (id % 2 == 1 && id <= lastStream && isLast && headers.method() == null) {
            return; // trailers that have crossed a reset (RFC 9113, 5.1)
        }
        if (id % 2 == 0 || id <= lastStream) {
            throw connectionError(Http2Error.PROTOCOL_ERROR, "stream %d cannot follow stream %d", id, lastStream);
        }
        lastStream = id;
        owe();
        if (id > lastServed || openStreams() >= settings().maxStreams()) {
            throw streamError(id, Http2Error.REFUSED_STREAM, "no further stream is accepted");
        }
        var path = headers.path();
        if (headers.method() == null || headers.scheme() == null || path == null || path.isEmpty()) {
            throw streamError(id, Http2Error.PROTOCOL_ERROR, "a request needs a method, a scheme and a path");
        }
        var stream =
                ServerStreams.isGrpc(headers) ? ServedCall.start(id, this, headers, services) : openOther(id, headers);
        if (isLast && !stream.hasEnded()) {
            stream.receive(Unpooled.EMPTY_BUFFER, 0, true);
        }
    }

    @Override
    public void observe(UnaryOperator<Http2FrameListener> decorator) {
        decorateIncoming(decorator);
    }

    @Override
    public void serveOthers(BiFunction<Http2Headers, Response, Request> handler) {
        others = handler;
    }

    private Stream openOther(int id, Http2Headers headers) throws Http2Exception {
        if (otherRequests >= MAX_OTHER_REQUESTS) {
            throw streamError(id, Http2Error.REFUSED_STREAM, "too many requests that are not gRPC");
        }
        var request = new OtherRequest(id, this, headers, others == null ? this::refuse : others);
        open(request);
        return request;
    }

    private Request refuse(Http2Headers headers, Response response) {
        otherRequests++;
        return new OnlyGrpc(headers, response, () -> otherRequests--);
    }

    @Override
    void noteSent(int dataBytes) {
        super.noteSent(dataBytes);
        pings.onSent(dataBytes);
    }

    @Override
    void noteReceived(int dataBytes) {
        pings.onReceived(dataBytes);
    }

    @Override
    void onPing(long payload) throws Http2Exception {
        pings.onPing(payload);
    }

    @Override
    void onPingAnswer(long payload) {
        if (isDraining && payload == LAST_PING) {
            nameLastStream();
        }
    }

    @Override
    void onGoAway(int last, Status reason) {
        // A server opens no streams, and the client closes the connection itself.
    }

    @Override
    void onReset(int stream) throws Http2Exception {
        if (stream % 2 == 1) {
            lastStream = Math.max(lastStream, stream); // the stream's headers may have caused the error
        }
        long now = now();
        if (resets == 0 || now - resetsSince > RESET_PERIOD_NANOS) {
            resetsSince = now;
            resets = 0;
        }
        if (++resets > MAX_RESETS) {
            throw connectionError(Http2Error.ENHANCE_YOUR_CALM, "too many streams were reset");
        }
    }

    /**
     * Finishes the open calls and then closes the connection. Calls that the client has sent before it hears of this are
     * still served (RFC 9113, 6.8).
     */
    void drain() {
        if (!hasPreface) {
            close(Status.UNAVAILABLE);
        } else if (!isDraining) {
            isDraining = true;
            frames().goAway(Integer.MAX_VALUE, Http2Error.NO_ERROR, "the server stops");
            frames().ping(LAST_PING);
            flush();
            var _ = context().executor().schedule(this::nameLastStream, LAST_PING_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void nameLastStream() {
        if (!isFinished()) {
            lastServed = Math.min(lastStream, Integer.MAX_VALUE - 1);
            frames().goAway(lastServed, Http2Error.NO_ERROR, "the server stops");
            flush();
        }
    }

    @Override
    boolean isFinished() {
        return lastServed < Integer.MAX_VALUE;
    }

    @Override
    void onClosed(Status reason) {
        if (introductionTimer != null) {
            introductionTimer.cancel(false);
        }
        if (reason.getCode() == Status.Code.INTERNAL) {
            LOG.error(
                    "closed a connection after an internal error; this is a bug, please report it remote={}",
                    context().channel().remoteAddress(),
                    reason.getCause());
        }
    }

    /**
     * Refuses a request on a connection that serves nothing but gRPC. It does so when the request is complete, or when its
     * body gets too long to wait for.
     */
    private static final class OnlyGrpc implements ServerStreams.Request {

        private static final int LONGEST_BODY_BYTES = Http2CodecUtil.DEFAULT_WINDOW_SIZE / 2;
        private static final byte[] TEXT = "this port serves only gRPC\n".getBytes(StandardCharsets.US_ASCII);

        private final ServerStreams.Response response;
        private final boolean wantsBody;
        private final Runnable onEnd;
        private long bytes;
        private boolean isRefused;

        OnlyGrpc(Http2Headers headers, ServerStreams.Response response, Runnable onEnd) {
            this.response = response;
            this.wantsBody = !AsciiString.contentEquals("HEAD", headers.method());
            this.onEnd = onEnd;
        }

        @Override
        public void onData(ByteBuf payload, boolean isLast) {
            bytes += payload.readableBytes();
            if (!isRefused && (isLast || bytes >= LONGEST_BODY_BYTES)) {
                isRefused = true;
                response.sendHeaders(new DefaultHttp2Headers().status("415").set("content-type", "text/plain"));
                response.sendData(wantsBody ? Unpooled.wrappedBuffer(TEXT) : Unpooled.EMPTY_BUFFER, true, () -> {});
            }
        }

        @Override
        public void onEnd() {
            onEnd.run();
        }
    }
}
