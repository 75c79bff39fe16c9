package io.raftkv.server.api.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import io.raftkv.raft.internal.http2.ServerStreams;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Adds to a connection of grpc-netty what the server's own HTTP/2 offers by itself. Belongs to the event loop. */
final class GrpcNettyStreams implements ServerStreams {

    /**
     * The logger of gRPC's handler, which would log a stack trace for each stream of a client that disconnects without reading.
     * This reference keeps the logger, and the level set on it, from being garbage-collected.
     */
    private static final Logger HANDLER_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    static {
        HANDLER_LOG.setLevel(Level.SEVERE);
    }

    private final Http2ConnectionHandler grpc;
    private final int connectionWindowBytes;

    GrpcNettyStreams(Http2ConnectionHandler grpc, int connectionWindowBytes) {
        this.grpc = grpc;
        this.connectionWindowBytes = connectionWindowBytes;
        observe(Window::new);
    }

    @Override
    public void observe(UnaryOperator<Http2FrameListener> decorator) {
        grpc.decoder().frameListener(decorator.apply(grpc.decoder().frameListener()));
    }

    @Override
    public void serveOthers(BiFunction<Http2Headers, Response, Request> handler) {
        var others = new Others(grpc.decoder().frameListener(), handler);
        grpc.decoder().frameListener(others);
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                others.end(stream.id());
            }
        });
    }

    /** grpc-netty would make the connection's window as small as that of a stream. */
    private final class Window extends Http2FrameListenerDecorator {
        Window(Http2FrameListener listener) {
            super(listener);
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
            var flow = grpc.decoder().flowController();
            var all = grpc.connection().connectionStream();
            flow.incrementWindowSize(all, connectionWindowBytes - flow.initialWindowSize(all));
            super.onSettingsRead(context, settings);
        }
    }

    /** Keeps the frames of requests that are not gRPC from grpc-netty, which would refuse them. */
    private final class Others extends Http2FrameListenerDecorator {
        private final BiFunction<Http2Headers, Response, Request> handler;
        private final IntObjectHashMap<Other> streams = new IntObjectHashMap<>();

        Others(Http2FrameListener listener, BiFunction<Http2Headers, Response, Request> handler) {
            super(listener);
            this.handler = handler;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int id,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean isExclusive,
                int padding,
                boolean isLast)
                throws Http2Exception {
            var other = streams.get(id);
            if (other == null
                    && (headers.method() == null || headers.path() == null || ServerStreams.isGrpc(headers))) {
                super.onHeadersRead(context, id, headers, dependency, weight, isExclusive, padding, isLast);
                return;
            }
            if (other == null) {
                other = new Other(context, grpc.connection().stream(id), headers, handler);
                streams.put(id, other);
            }
            if (isLast) {
                other.request.onData(Unpooled.EMPTY_BUFFER, true);
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean isLast)
                throws Http2Exception {
            var other = streams.get(id);
            if (other == null) {
                return super.onDataRead(context, id, data, padding, isLast);
            }
            int credit = other.isReading ? data.readableBytes() : 0;
            other.uncreditedBytes += data.readableBytes() - credit;
            other.request.onData(data, isLast);
            return credit + padding;
        }

        void end(int id) {
            var other = streams.remove(id);
            if (other != null) {
                other.hasEnded = true;
                other.context.executor().execute(other.request::onEnd); // after the news that the last part has left
            }
        }
    }

    private final class Other implements Response {
        private final ChannelHandlerContext context;
        private final Http2Stream stream;
        private final Request request;
        private int uncreditedBytes;
        private boolean isReading;
        private boolean hasEnded;

        Other(
                ChannelHandlerContext context,
                Http2Stream stream,
                Http2Headers headers,
                BiFunction<Http2Headers, Response, Request> handler) {
            this.context = context;
            this.stream = stream;
            this.request = handler.apply(headers, this);
        }

        @Override
        public void readBody() {
            isReading = true;
            try {
                if (!hasEnded && grpc.decoder().flowController().consumeBytes(stream, uncreditedBytes)) {
                    grpc.flush(context);
                }
                uncreditedBytes = 0;
            } catch (Http2Exception failed) {
                grpc.onError(context, true, failed);
            }
        }

        @Override
        public void sendHeaders(Http2Headers headers) {
            if (!hasEnded) {
                var _ = grpc.encoder().writeHeaders(context, stream.id(), headers, 0, false, context.newPromise());
            }
        }

        @Override
        public void sendData(ByteBuf data, boolean isLast, Runnable sent) {
            if (hasEnded) {
                data.release();
                return;
            }
            grpc.encoder()
                    .writeData(context, stream.id(), data, 0, isLast, context.newPromise())
                    .addListener(written -> {
                        if (written.isSuccess()) {
                            sent.run();
                        }
                        if (isLast
                                && stream.state()
                                        .remoteSideOpen()) { // tells a client that still sends to stop (RFC 9113, 8.1)
                            var _ = grpc.resetStream(
                                    context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
                            context.flush();
                        }
                    });
            grpc.flush(context);
        }
    }
}
