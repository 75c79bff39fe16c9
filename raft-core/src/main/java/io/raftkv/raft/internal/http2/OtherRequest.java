package io.raftkv.raft.internal.http2;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiFunction;

/** A stream with a request that is not gRPC; see {@link ServerStreams#serveOthers}. */
final class OtherRequest extends Stream implements ServerStreams.Response {

    /** The length of the body according to the headers; negative if they do not say. */
    private final long announcedBytes;

    private final Queue<Runnable> whenSent = new ArrayDeque<>();
    private final ServerStreams.Request request;
    private long bytes;
    private boolean isReading;

    OtherRequest(
            int id,
            GrpcConnection connection,
            Http2Headers headers,
            BiFunction<Http2Headers, ServerStreams.Response, ServerStreams.Request> handler) {
        super(id, connection);
        this.announcedBytes = headers.getLong("content-length", -1);
        setReadyBelow(1);
        this.request = handler.apply(headers, this);
    }

    @Override
    void onData(ByteBuf payload) throws Http2Exception {
        bytes += payload.readableBytes();
        if (announcedBytes >= 0 && (hasPeerFinished() ? bytes != announcedBytes : bytes > announcedBytes)) {
            throw Http2Exception.streamError(id(), Http2Error.PROTOCOL_ERROR, "content-length is wrong");
        }
        request.onData(payload, hasPeerFinished());
        if (isReading) {
            credit(connection().settings().windowBytes());
        }
    }

    @Override
    void onHeaders(Http2Headers headers, boolean isLast) throws Http2Exception {
        ServedCall.checkTrailers(id(), headers, isLast);
    }

    @Override
    public void readBody() {
        isReading = true;
        credit(connection().settings().windowBytes());
        flush();
    }

    @Override
    public void sendHeaders(Http2Headers headers) {
        send(new Headers(HeaderBlocks.of(headers), false));
        flush();
    }

    @Override
    public void sendData(ByteBuf data, boolean isLast, Runnable sent) {
        whenSent.add(sent);
        send(new Data(data, isLast));
        flush();
    }

    @Override
    void onReady() {
        for (int count = whenSent.size(); count > 0; count--) {
            whenSent.remove().run();
        }
    }

    @Override
    void onSentAll() {
        endResponse();
        onReady();
        request.onEnd();
    }

    @Override
    void onBroken(Status reason) {
        request.onEnd();
    }

    // It reads no messages.

    @Override
    void onMessage(InputStream message) {}

    @Override
    void onPeerFinished() {}

    @Override
    void onBadMessage(Status reason) {}
}
