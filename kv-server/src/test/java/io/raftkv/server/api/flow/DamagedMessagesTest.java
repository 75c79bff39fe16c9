package io.raftkv.server.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Codec;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.internal.MessageDeframer;
import io.grpc.internal.ReadableBuffers;
import io.grpc.internal.StatsTraceContext;
import io.grpc.internal.StreamListener;
import io.grpc.internal.TransportTracer;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.raft.sim.FuzzTarget;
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
 * Each part of an input is a DATA frame of one stream. {@link RequestFrames} must find the messages where gRPC's own parser finds them,
 * or the call would wait forever for a request that has arrived.
 */
class DamagedMessagesTest implements FuzzTarget {

    private static final int STREAM = 3;
    private static final int MAX_MESSAGE_BYTES = 100;
    private static final String END = "end";

    @Test
    void budgetHoldsNoMessageBackAndGetsAllMemoryBack(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @Override
    public List<byte[]> seeds(Path directory) {
        return List.of(FuzzTarget.join(Stream.of("0000", "00000301", "", "0203" + "0000000000" + "00", "0000000109")
                .map(HexFormat.of()::parseHex)
                .toList()));
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws Http2Exception {
        var data = FuzzTarget.split(input, 64);
        var plain = new Transport();
        plain.request(Integer.MAX_VALUE);
        var gated = new Transport();
        var budget = MemoryBudget.unlimited();
        var frames = new RequestFrames(
                gated.starter(),
                budget.open("client", Duration.ZERO, () -> {}),
                ImmediateEventExecutor.INSTANCE,
                MAX_MESSAGE_BYTES);

        frames.onHeadersRead(null, STREAM, EmptyHttp2Headers.INSTANCE, 0, false);
        for (int i = 0; i < data.size(); i++) {
            boolean isLast = i == data.size() - 1;
            frames.onDataRead(null, STREAM, Unpooled.wrappedBuffer(data.get(i)), 0, isLast);
            gated.receive(data.get(i), isLast);
            plain.receive(data.get(i), isLast);
            assertThat(gated.events).as("after frame %d", i).isEqualTo(plain.events);
        }
        assertThat(budget.usedBytes()).isPositive();
        gated.listener.onCancel();
        assertThat(budget.usedBytes()).isZero();
        return plain.events.contains(END);
    }

    /** A stream with gRPC's parser, which reads only as many messages as were requested. */
    private static final class Transport extends ServerCall<WatchRequest, WatchResponse>
            implements MessageDeframer.Listener {
        private final List<String> events = new ArrayList<>();
        private final MessageDeframer deframer = new MessageDeframer(
                this, Codec.Identity.NONE, MAX_MESSAGE_BYTES, StatsTraceContext.NOOP, new TransportTracer());
        private ServerCall.Listener<WatchRequest> listener;
        private boolean hasFailed;

        /** Starts a service that wants all requests when the headers arrive. */
        Http2FrameAdapter starter() {
            return new Http2FrameAdapter() {
                @Override
                public void onHeadersRead(
                        ChannelHandlerContext context,
                        int stream,
                        Http2Headers headers,
                        int dependency,
                        short weight,
                        boolean isExclusive,
                        int padding,
                        boolean isLast) {
                    listener = RequestFrames.INTERCEPTOR.interceptCall(Transport.this, new Metadata(), (call, none) -> {
                        call.request(Integer.MAX_VALUE);
                        return new ServerCall.Listener<>() {};
                    });
                }
            };
        }

        void receive(byte[] data, boolean isLast) {
            parse(() -> deframer.deframe(ReadableBuffers.wrap(data)));
            if (isLast) {
                parse(deframer::closeWhenComplete);
            }
        }

        @Override
        public void request(int messages) {
            parse(() -> deframer.request(messages));
        }

        private void parse(Runnable step) {
            try {
                if (!hasFailed) {
                    step.run();
                }
            } catch (StatusRuntimeException refused) {
                deframeFailed(refused);
            }
        }

        @Override
        public void messagesAvailable(StreamListener.MessageProducer producer) {
            events.add("message");
        }

        @Override
        public void deframerClosed(boolean hasPartialMessage) {
            events.add(hasPartialMessage ? "cut off" : END);
        }

        @Override
        public void deframeFailed(Throwable cause) {
            hasFailed = true;
            events.add(cause.getMessage());
        }

        @Override
        public void bytesRead(int bytes) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(WatchResponse message) {}

        @Override
        public void close(Status status, Metadata trailers) {
            events.add(status.toString());
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<WatchRequest, WatchResponse> getMethodDescriptor() {
            return WatchGrpc.getWatchMethod();
        }
    }
}
