package io.raftkv.raft.internal.http2;

import static java.util.Objects.requireNonNull;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call on a {@link LeanChannel}.
 *
 * @param <Q> the type of requests
 * @param <A> the type of responses
 */
final class OutgoingCall<Q, A> extends ClientCall<Q, A> {

    private final LeanChannel channel;
    private final EventLoopGroup loop;
    private final MethodDescriptor<Q, A> method;

    /** What was asked of the stream before the connection was there. */
    private final List<Consumer<Stream>> postponed = new ArrayList<>();

    private @Nullable Listener<A> listener;
    private @Nullable Stream stream;
    private boolean isClosed;

    OutgoingCall(LeanChannel channel, EventLoopGroup loop, MethodDescriptor<Q, A> method) {
        this.channel = channel;
        this.loop = loop;
        this.method = method;
    }

    @Override
    public void start(Listener<A> responses, Metadata headers) {
        listener = responses;
        send(new Stream.Headers(channel.requestHeaders(method, headers), false));
        channel.start(this);
    }

    /** Begins to use a connection. */
    void open(int id, GrpcConnection connection) {
        var opened = new ClientStream(id, connection);
        opened.setReadyBelow(Http2.READY_BYTES);
        connection.open(opened);
        stream = opened;
        postponed.forEach(action -> action.accept(opened));
        postponed.clear();
        opened.onReady();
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
        fail(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    /** Ends the call without a status from the server, which learns that from the end of the connection. */
    void fail(Status reason) {
        close(reason, new Metadata());
        channel.close();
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
        var told = listener;
        if (told != null && !loop.isShuttingDown()) {
            loop.execute(() -> told.onClose(status, trailers));
        }
    }

    private final class ClientStream extends Stream {

        private Metadata trailers = new Metadata();

        ClientStream(int id, GrpcConnection connection) {
            super(id, connection);
        }

        @Override
        void onHeaders(Http2Headers headers, boolean isLast) throws Http2Exception {
            var code = headers.status();
            if (code != null && !AsciiString.contentEquals("200", code)) {
                onBroken(Status.UNAVAILABLE.withDescription("the server answered with the HTTP status " + code));
            } else if (isLast) {
                trailers = metadata(headers);
                var status = HeaderBlocks.status(trailers);
                if (!status.isOk()) {
                    close(status, trailers);
                }
            } else {
                requireNonNull(listener).onHeaders(metadata(headers));
            }
        }

        private Metadata metadata(Http2Headers headers) throws Http2Exception {
            try {
                return HeaderBlocks.metadata(headers);
            } catch (IllegalArgumentException malformed) {
                throw Http2Exception.streamError(id(), Http2Error.PROTOCOL_ERROR, malformed, "a header is malformed");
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
            fail(reason);
        }
    }
}
