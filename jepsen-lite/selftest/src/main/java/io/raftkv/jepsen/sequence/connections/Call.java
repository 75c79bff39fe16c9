package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.mismatch;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;

/** One HTTP request and its response, which consists of gRPC messages or of lines. */
final class Call extends SimpleChannelInboundHandler<Object> {
    static final int PREFIX_BYTES = 5;

    /** By the number of gRPC's status code. */
    private static final List<Integer> HTTP_STATUS =
            List.of(200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401);

    final Channel stream;
    final Deque<ByteString> messages = new ConcurrentLinkedDeque<>();
    private final String name;
    private final boolean isGrpc;
    private final ByteBuf received = Unpooled.buffer();
    private final Map<String, String> headers = new HashMap<>();
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    private int status;

    Call(String name, Channel stream, boolean isGrpc) {
        this.name = name;
        this.stream = stream;
        this.isGrpc = isGrpc;
    }

    Call send(ByteString part) {
        var _ = stream.writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(part.toByteArray())));
        return this;
    }

    Call finish(ByteString part) {
        var _ = stream.writeAndFlush(new DefaultLastHttpContent(Unpooled.wrappedBuffer(part.toByteArray())));
        return this;
    }

    void cancel() {
        stream.close().awaitUninterruptibly();
        Connection.settle();
    }

    /** Waits for the end, which must begin with this pattern: OK, CODE: TEXT, HTTP STATUS, or "reset". */
    Call expect(String pattern) {
        String seen = await("the end of " + name, outcome);
        if (!seen.matches("(?s)(" + pattern + ").*")) {
            throw mismatch("the outcome of " + name, seen, pattern);
        }
        return this;
    }

    /** Waits for the next message, and reads it into the builder. */
    <B extends Message.Builder> B next(B builder) {
        until(name + " lacks its next response", () -> !messages.isEmpty() || outcome.isDone());
        require(!messages.isEmpty(), name + ": expected a response, but it has ended: " + outcome.getNow(""));
        var message = messages.remove();
        try {
            if (isGrpc) {
                builder.mergeFrom(message);
            } else {
                JsonFormat.parser().merge(message.toStringUtf8().replaceFirst("^\\{\"result\":(.*)}", "$1"), builder);
            }
            return builder;
        } catch (IOException malformed) {
            throw mismatch("a response to " + name, message.toStringUtf8(), "no " + malformed);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object part) {
        if (part instanceof HttpResponse head) {
            status = head.status().code();
            head.headers().forEach(header -> headers.put(header.getKey(), header.getValue()));
        }
        if (part instanceof HttpContent content) {
            received.writeBytes(content.content());
            for (int size = nextSize(); size > 0 && size <= received.readableBytes(); size = nextSize()) {
                messages.add(ByteString.copyFrom(received.readSlice(size).nioBuffer())
                        .substring(isGrpc ? PREFIX_BYTES : 0));
            }
        }
        if (part instanceof LastHttpContent last) {
            last.trailingHeaders().forEach(header -> headers.put(header.getKey(), header.getValue()));
            if (received.isReadable()) {
                messages.add(ByteString.copyFrom(received.nioBuffer()));
            }
            context.pipeline().remove(this);
            int code = Integer.parseInt(headers.getOrDefault("grpc-status", "-1"));
            outcome.complete(isGrpc ? describe(code, headers.getOrDefault("grpc-message", "")) : httpOutcome());
        }
    }

    private int nextSize() {
        if (!isGrpc) {
            return received.bytesBefore((byte) '\n') + 1;
        }
        return received.isReadable(PREFIX_BYTES) ? PREFIX_BYTES + received.getInt(received.readerIndex() + 1) : 0;
    }

    private String httpOutcome() {
        String last = messages.isEmpty() ? "" : messages.getLast().toStringUtf8();
        if (!last.startsWith("{\"error\":")) {
            return status == 200 ? "OK" : "HTTP " + status + " " + last;
        }
        var line = JsonParser.parseString(last).getAsJsonObject();
        var error = status == 200 ? line.getAsJsonObject("error") : line;
        int code = error.get("code").getAsInt();
        int http = status == 200 ? error.get("http_code").getAsInt() : status;
        String text = describe(code, error.get("message").getAsString());
        return http == HTTP_STATUS.get(code) ? text : "HTTP " + http + " " + text;
    }

    private static String describe(int code, String text) {
        return Status.fromCodeValue(code).getCode() + ": " + text.replace("etcdserver: ", "");
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        outcome.complete("reset");
    }
}
