package io.raftkv.raft.internal.http2;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.handler.codec.http2.Http2Headers;
import io.raftkv.raft.internal.transport.InboundBytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Sends frames to a server's connection, without sockets and in simulated time. The test plays the service, too. */
final class RawClient implements AutoCloseable {

    static final int WINDOW = 1 << 16;
    static final int MAX_MESSAGE = 100_000;
    static final ConnectionSettings SETTINGS = new ConnectionSettings(
            MAX_MESSAGE, WINDOW, 100, Duration.ofSeconds(5), Duration.ofMinutes(10), Duration.ofSeconds(20));

    static final MethodDescriptor<byte[], byte[]> METHOD = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setFullMethodName("test/Talk")
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .build();

    /** A frame from the server. */
    record Frame(byte type, int flags, int stream, ByteBuf payload) {}

    /** A call as the service sees it. */
    static final class Served extends ServerCall.Listener<byte[]> {
        final ServerCall<byte[], byte[]> call;
        final Context context = Context.current();
        final List<byte[]> messages = new ArrayList<>();
        final List<String> events = new ArrayList<>();
        int readySignals;

        Served(ServerCall<byte[], byte[]> call) {
            this.call = call;
        }

        @Override
        public void onMessage(byte[] message) {
            if (message.length == 1 && message[0] == '!') {
                throw new IllegalStateException("planted by a test");
            }
            messages.add(message);
        }

        @Override
        public void onReady() {
            readySignals++;
        }

        @Override
        public void onHalfClose() {
            events.add("half-close");
        }

        @Override
        public void onCancel() {
            events.add("cancel");
        }

        @Override
        public void onComplete() {
            events.add("complete");
        }
    }

    final EmbeddedChannel channel = new EmbeddedChannel();
    final List<Served> calls = new ArrayList<>();
    final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
    final ServerConnection server;
    private final List<Frame> received = new ArrayList<>();

    RawClient() {
        this(() -> {});
    }

    /** Runs {@code onCall} while each call starts. */
    RawClient(Runnable onCall) {
        var service = ServerServiceDefinition.builder("test")
                .addMethod(METHOD, (call, headers) -> {
                    onCall.run();
                    calls.add(new Served(call));
                    return calls.getLast();
                })
                .build();
        server = new ServerConnection(
                SETTINGS, new ServiceRegistry(List.of(service), null, new InboundBytes(noTracers()), Context.ROOT));
        channel.freezeTime();
        channel.config().setAllocator(allocator);
        channel.pipeline().addLast(server);
    }

    static ServerStreamTracer.Factory noTracers() {
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return new ServerStreamTracer() {};
            }
        };
    }

    RawClient introduce() {
        channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
        send(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        frames();
        received.clear();
        return this;
    }

    void send(int type, int flags, int stream, byte[] payload) {
        if (channel.isOpen()) {
            channel.writeInbound(Unpooled.buffer()
                    .writeMedium(payload.length)
                    .writeByte(type)
                    .writeByte(flags)
                    .writeInt(stream)
                    .writeBytes(payload));
        }
    }

    void sendInt(int type, int stream, int value) {
        send(type, 0, stream, ByteBufUtil.getBytes(Unpooled.copyInt(value)));
    }

    void ping(long payload) {
        send(Http2FrameTypes.PING, 0, 0, ByteBufUtil.getBytes(Unpooled.copyLong(payload)));
    }

    /** Opens a stream with further headers: names and values in turns. */
    void open(int stream, String... headers) {
        var metadata = new Metadata();
        for (int i = 0; i < headers.length; i += 2) {
            metadata.put(Metadata.Key.of(headers[i], Metadata.ASCII_STRING_MARSHALLER), headers[i + 1]);
        }
        var block = HeaderBlocks.request("http", "localhost", METHOD.getFullMethodName(), metadata);
        send(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, block);
    }

    /** Sends bytes in frames of the largest size. */
    void data(int stream, byte[] bytes) {
        var rest = Unpooled.wrappedBuffer(bytes);
        while (rest.isReadable()) {
            var part = rest.readSlice(Math.min(rest.readableBytes(), Frames.MAX_PAYLOAD));
            send(Http2FrameTypes.DATA, 0, stream, ByteBufUtil.getBytes(part));
        }
    }

    static byte[] framed(int flags, byte[] message) {
        return ByteBufUtil.getBytes(
                Unpooled.buffer().writeByte(flags).writeInt(message.length).writeBytes(message));
    }

    void pass(Duration time) {
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runPendingTasks();
    }

    /** All frames since the introduction. */
    List<Frame> frames() {
        channel.runPendingTasks();
        for (ByteBuf bytes = channel.readOutbound(); bytes != null; bytes = channel.readOutbound()) {
            while (bytes.isReadable()) {
                int length = bytes.readUnsignedMedium();
                received.add(new Frame(
                        bytes.readByte(),
                        bytes.readByte(),
                        bytes.readInt(),
                        Unpooled.wrappedBuffer(ByteBufUtil.getBytes(bytes.readSlice(length)))));
            }
            bytes.release();
        }
        return received;
    }

    List<Frame> frames(byte type) {
        return frames().stream().filter(frame -> frame.type() == type).toList();
    }

    int dataBytes(int stream) {
        return frames(Http2FrameTypes.DATA).stream()
                .filter(frame -> frame.stream() == stream)
                .mapToInt(frame -> frame.payload().readableBytes())
                .sum();
    }

    Http2Headers lastHeaders() throws Http2Exception {
        var frame = frames(Http2FrameTypes.HEADERS).getLast();
        return new DefaultHttp2HeadersDecoder()
                .decodeHeaders(frame.stream(), frame.payload().duplicate());
    }

    /** The error with which the server has closed the connection; null if it is open, or was closed without a word. */
    @Nullable
    Http2Error goodbye() {
        var frames = frames(Http2FrameTypes.GO_AWAY);
        return channel.isOpen() || frames.isEmpty()
                ? null
                : Http2Error.valueOf(frames.getLast().payload().getUnsignedInt(Integer.BYTES));
    }

    @Override
    public void close() {
        channel.finishAndReleaseAll();
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
