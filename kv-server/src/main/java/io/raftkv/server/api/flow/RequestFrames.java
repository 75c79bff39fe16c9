package io.raftkv.server.api.flow;

import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.raftkv.server.budget.MemoryAccount;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Looks at the frames of one connection before gRPC does, and tells the {@link RequestGate} of each call how large its
 * requests are. gRPC itself would reveal that only when it has buffered all of them. Belongs to the event loop.
 */
public final class RequestFrames extends Http2FrameListenerDecorator {

    /** The first interceptor of a port whose connections have this decorator. */
    public static final ServerInterceptor INTERCEPTOR = RequestFrames::start;

    /** The size of gRPC's message prefix: a byte that says whether the message is compressed, and the message's length. */
    private static final int PREFIX_BYTES = 1 + Integer.BYTES;

    /** The highest possible compression ratio: deflate needs at least two bits for 258 bytes. */
    private static final int MAX_GZIP_RATIO = 1032;

    /** The connection whose headers are being passed on. gRPC offers no other way to associate an HTTP/2 stream with its call. */
    private static final FastThreadLocal<@Nullable RequestFrames> OPENING = new FastThreadLocal<>();

    private final MemoryAccount account;
    private final EventExecutor loop;
    private final int maxMessageBytes;
    private final IntObjectHashMap<Messages> streams = new IntObjectHashMap<>();
    private int opening;

    /** Decorates the listener of a connection's gRPC, which refuses messages above {@code maxMessageBytes}. */
    public RequestFrames(Http2FrameListener grpc, MemoryAccount account, EventExecutor loop, int maxMessageBytes) {
        super(grpc);
        this.account = account;
        this.loop = loop;
        this.maxMessageBytes = maxMessageBytes;
    }

    private static <Q, A> ServerCall.Listener<Q> start(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var frames = Objects.requireNonNull(OPENING.get(), "a call has started outside of its headers");
        int stream = frames.opening;
        var gate = new RequestGate(
                frames.account.open(), frames.loop, frames.loop::inEventLoop, RequestGate.Source.ANNOUNCED);
        var listener = ChargedCall.start(call, headers, next, gate, 1);
        frames.streams.put(stream, frames.new Messages(gate));
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                frames.streams.remove(stream);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                frames.streams.remove(stream);
                super.onComplete();
            }
        };
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context, int stream, Http2Headers headers, int padding, boolean isLast)
            throws Http2Exception {
        onHeadersRead(context, stream, headers, 0, Http2CodecUtil.DEFAULT_PRIORITY_WEIGHT, false, padding, isLast);
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int stream,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean isExclusive,
            int padding,
            boolean isLast)
            throws Http2Exception {
        opening = stream;
        OPENING.set(this);
        try {
            super.onHeadersRead(context, stream, headers, dependency, weight, isExclusive, padding, isLast);
        } finally {
            OPENING.set(null);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean isLast)
            throws Http2Exception {
        var messages = streams.get(stream);
        if (messages != null) {
            messages.scan(data, isLast);
        }
        return super.onDataRead(context, stream, data, padding, isLast);
    }

    /** Finds the beginnings of the messages in one stream. */
    private final class Messages {
        private final RequestGate gate;
        private long prefix;
        private int prefixBytes;
        private long missingBytes;

        Messages(RequestGate gate) {
            this.gate = gate;
        }

        void scan(ByteBuf data, boolean isLast) {
            int at = data.readerIndex();
            while (at < data.writerIndex()) {
                if (missingBytes > 0) {
                    int skipped = (int) Math.min(missingBytes, data.writerIndex() - at);
                    missingBytes -= skipped;
                    at += skipped;
                } else {
                    prefix = prefix << Byte.SIZE | data.getUnsignedByte(at++);
                    if (++prefixBytes == PREFIX_BYTES) {
                        announce();
                    }
                }
            }
            if (isLast && prefixBytes > 0) {
                gate.announce(prefixBytes, 0); // gRPC reports the broken message only if it is asked for it
            }
            gate.receive(data.readableBytes());
        }

        private void announce() {
            boolean isCompressed = prefix >>> Integer.SIZE != 0;
            long size = Integer.toUnsignedLong((int) prefix);
            long most = isCompressed ? Math.min(size * MAX_GZIP_RATIO, maxMessageBytes) : size;
            gate.announce(PREFIX_BYTES + size, size > maxMessageBytes ? 0 : most);
            missingBytes = size;
            prefix = 0;
            prefixBytes = 0;
        }
    }
}
