package io.raftkv.server.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.raft.internal.http2.ConnectionSettings;
import io.raftkv.raft.internal.http2.GrpcServer;
import io.raftkv.raft.internal.http2.ServerStreams;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.server.budget.MemoryBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each part of an input is a DATA frame of one stream. A service must get the same events with and without {@link RequestFrames}.
 * If that class missed a message, the call would wait forever for a request that has arrived.
 */
class DamagedMessagesTest implements FuzzTarget {

    private static final int STREAM = 1;
    private static final ConnectionSettings SETTINGS =
            new ConnectionSettings(100, 1 << 16, 1, Duration.ZERO, Duration.ZERO, Duration.ZERO);
    private static final String HALF_CLOSE = "half-close";

    private static final ServerStreamTracer.Factory NO_TRACERS = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {};
        }
    };

    @Test
    void budgetHoldsNoMessageBackAndGetsAllMemoryBack(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @Override
    public List<byte[]> seeds(Path directory) {
        var frames = Stream.of("", "", "0000", "00000208", "01" + "0000000000" + "00", "000000020809");
        return List.of(FuzzTarget.join(frames.map(HexFormat.of()::parseHex).toList()));
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws Http2Exception {
        var data = FuzzTarget.split(input, 64);
        var plain = new Connection(/* isCharged= */ false);
        var charged = new Connection(/* isCharged= */ true);
        assertThat(charged.budget.usedBytes()).isPositive();

        for (int i = 0; i < data.size(); i++) {
            int flags = i == data.size() - 1 ? Http2Flags.END_STREAM : 0;
            plain.send(Http2FrameTypes.DATA, flags, STREAM, Unpooled.wrappedBuffer(data.get(i)));
            charged.send(Http2FrameTypes.DATA, flags, STREAM, Unpooled.wrappedBuffer(data.get(i)));
            assertThat(charged.events).as("after frame %d", i).isEqualTo(plain.events);
        }
        plain.channel.finishAndReleaseAll();
        charged.channel.finishAndReleaseAll();
        assertThat(charged.budget.usedBytes()).isZero();
        return plain.events.contains(HALF_CLOSE);
    }

    /** A connection without a socket. It has one call, whose service wants all requests. */
    private static final class Connection extends ServerCall.Listener<LeaseKeepAliveRequest> {
        private final List<Object> events = new ArrayList<>();
        private final MemoryBudget budget = MemoryBudget.unlimited();
        private final EmbeddedChannel channel = new EmbeddedChannel();

        Connection(boolean isCharged) throws Http2Exception {
            channel.freezeTime();
            serve(isCharged);
            var headers = new DefaultHttp2Headers()
                    .method("POST")
                    .scheme("http")
                    .path("/" + LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName())
                    .add("content-type", "application/grpc");
            var block = Unpooled.buffer();
            try (var encoder = new DefaultHttp2HeadersEncoder()) {
                encoder.encodeHeaders(STREAM, headers, block);
            }
            channel.writeInbound(Http2CodecUtil.connectionPrefaceBuf());
            send(Http2FrameTypes.SETTINGS, 0, 0, Unpooled.EMPTY_BUFFER);
            send(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, STREAM, block);
        }

        private void serve(boolean isCharged) {
            var service = ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                    .addMethod(LeaseGrpc.getLeaseKeepAliveMethod(), (call, headers) -> {
                        call.request(Integer.MAX_VALUE);
                        return this;
                    })
                    .build();
            var services =
                    List.of(isCharged ? ServerInterceptors.intercept(service, RequestFrames.INTERCEPTOR) : service);
            var sockets = new ServerBootstrap();
            var _ = new GrpcServer(sockets, SETTINGS, services, null, NO_TRACERS, (accepted, http2) -> {
                if (isCharged) {
                    var account = budget.open("client", Duration.ZERO, () -> {});
                    ((ServerStreams) http2)
                            .observe(grpc ->
                                    new RequestFrames(grpc, account, accepted.eventLoop(), SETTINGS.maxMessageBytes()));
                }
                accepted.pipeline().addLast(http2);
            });
            channel.pipeline().addLast(sockets.config().childHandler());
        }

        void send(byte type, int flags, int stream, ByteBuf payload) {
            if (channel.isOpen()) {
                var frame = Unpooled.buffer();
                Http2CodecUtil.writeFrameHeader(
                        frame, payload.readableBytes(), type, new Http2Flags((short) flags), stream);
                channel.writeInbound(frame.writeBytes(payload));
            }
        }

        @Override
        public void onMessage(LeaseKeepAliveRequest request) {
            events.add(request);
        }

        @Override
        public void onHalfClose() {
            events.add(HALF_CLOSE);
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
}
