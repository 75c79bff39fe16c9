package io.raftkv.server.api.json;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;

/**
 * The response to one HTTP request: a single text, or lines that are sent as they become available. For use by any
 * thread; the connection's thread sends everything in the order of the calls.
 */
final class JsonAnswer {

    private static final String JSON = "application/json";
    private static final int PART_BYTES = 64 << 10;

    private final ResponseWriter writer;
    private final Executor thread;
    private boolean hasBegun;

    JsonAnswer(ResponseWriter writer, Executor thread) {
        this.writer = writer;
        this.thread = thread;
    }

    /** Sends a text and ends the response. The text is sent in parts as fast as the client receives them. */
    void sendAll(JsonText text, Runnable sent) {
        thread.execute(() -> {
            writeHead(HttpResponseStatus.OK, text.length());
            sendRest(text.take(), sent);
        });
    }

    private void sendRest(ByteBuf rest, Runnable sent) {
        if (rest.readableBytes() <= PART_BYTES) {
            writer.content(rest, true, sent);
        } else {
            writer.content(rest.readRetainedSlice(PART_BYTES), false, () -> thread.execute(() -> sendRest(rest, sent)));
        }
    }

    /** Sends a line of a stream. */
    void sendLine(JsonText line, Runnable sent) {
        thread.execute(() -> {
            beginStream();
            writer.content(line.take(), false, sent);
        });
    }

    /** Ends a stream. */
    void end(Runnable sent) {
        thread.execute(() -> {
            beginStream();
            writer.content(Unpooled.EMPTY_BUFFER, true, sent);
        });
    }

    /** Ends the response with an error. In a stream that has begun, the error is the last line. */
    void fail(Status status, Runnable sent) {
        thread.execute(() -> {
            var text = (hasBegun ? JsonStatus.printLast(status) : JsonStatus.print(status))
                    .getBytes(StandardCharsets.UTF_8);
            if (!hasBegun) {
                writeHead(JsonStatus.http(status.getCode()), text.length);
            }
            writer.content(Unpooled.wrappedBuffer(text), true, sent);
        });
    }

    private void beginStream() {
        if (!hasBegun) {
            writeHead(HttpResponseStatus.OK, -1);
        }
    }

    private void writeHead(HttpResponseStatus status, long contentLength) {
        hasBegun = true;
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status);
        head.headers().set(HttpHeaderNames.CONTENT_TYPE, JSON);
        if (contentLength >= 0) {
            HttpUtil.setContentLength(head, contentLength);
        }
        writer.head(head);
    }
}
