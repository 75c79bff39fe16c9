package io.raftkv.raft.http2;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;

/**
 * Refuses a request on a connection that serves nothing but gRPC. It does so when the request is complete, or when its
 * body gets too long to wait for.
 */
final class OnlyGrpc implements ServerStreams.Request {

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
