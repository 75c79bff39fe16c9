package io.raftkv.raft.http2;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** A request that is not gRPC. It is refused when it is complete, or when its body gets too long to wait for. */
final class OtherRequest extends Stream {

    private static final byte[] REFUSAL = HeaderBlocks.of(":status", "415", "content-type", "text/plain");
    private static final byte[] TEXT =
            "HTTP/2 is only for gRPC here; use HTTP/1.1 for anything else\n".getBytes(StandardCharsets.US_ASCII);

    private final Runnable onEnd;
    private final boolean wantsBody;

    /** The length of the body according to the headers; negative if they do not say. */
    private final long announcedBytes;

    private long bytes;
    private boolean isRefused;

    OtherRequest(int id, Connection connection, Http2Headers headers, Runnable onEnd) {
        super(id, connection);
        this.onEnd = onEnd;
        this.wantsBody = !AsciiString.contentEquals("HEAD", headers.method());
        this.announcedBytes = headers.getLong("content-length", -1);
    }

    @Override
    void onData(ByteBuf payload) throws Http2Exception {
        bytes += payload.readableBytes();
        if (hasPeerFinished() && announcedBytes >= 0 && bytes != announcedBytes) {
            throw Http2Exception.streamError(id(), Http2Error.PROTOCOL_ERROR, "content-length is wrong");
        }
        if (!isRefused && (hasPeerFinished() || bytes >= connection().settings().windowBytes() / 2)) {
            isRefused = true;
            send(new Headers(REFUSAL, !wantsBody));
            if (wantsBody) {
                send(new Data(Unpooled.wrappedBuffer(TEXT), true));
            }
            flush();
        }
    }

    @Override
    void onHeaders(Http2Headers headers, boolean isLast) throws Http2Exception {
        ServedCall.checkTrailers(id(), headers, isLast);
    }

    @Override
    void onSentAll() {
        endResponse();
        onEnd.run();
    }

    @Override
    void onBroken(Status reason) {
        onEnd.run();
    }

    // It reads no messages.

    @Override
    void onMessage(InputStream message) {}

    @Override
    void onPeerFinished() {}

    @Override
    void onReady() {}

    @Override
    void onBadMessage(Status reason) {}
}
