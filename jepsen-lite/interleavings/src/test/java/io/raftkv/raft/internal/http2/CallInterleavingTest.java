package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.interleaving.ManualEventLoop;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.Signal;
import io.raftkv.interleaving.Stubs;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.config.ClientLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Services use their calls on other threads than the connection's event loop. */
@Tag("slow")
class CallInterleavingTest {

    private static final MethodDescriptor<WatchRequest, WatchResponse> METHOD = WatchGrpc.getWatchMethod();

    /** The server's side of a connection without a socket. */
    private static final class Connection extends ServerCall.Listener<WatchRequest> {
        private final ManualEventLoop loop = new ManualEventLoop();
        private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false, true);
        private final List<ServerCall<WatchRequest, WatchResponse>> calls = new ArrayList<>();
        private final List<String> events = new ArrayList<>();
        private final Map<Integer, List<Byte>> sentFrames = new HashMap<>();
        private final ServerConnection server;
        private Runnable whenReady = () -> {};

        Connection() {
            var service = ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME)
                    .addMethod(METHOD, (call, headers) -> {
                        calls.add(call);
                        return this;
                    });
            var tracers = new OpenCalls(ClientLimits.DEFAULTS, "clients").largeRequests();
            server = new ServerConnection(
                    new ConnectionSettings(1024, 1 << 16, 10, Duration.ZERO, Duration.ZERO, Duration.ZERO),
                    new ServiceRegistry(List.of(service.build()), null, tracers, Context.ROOT));
            var channel = new EmbeddedChannel();
            server.handlerAdded(Stubs.proxy(
                    ChannelHandlerContext.class, (self, method, arguments) -> switch (method.getName()) {
                        case "executor" -> loop;
                        case "alloc" -> allocator;
                        case "channel" -> channel;
                        case "pipeline" -> channel.pipeline();
                        case "writeAndFlush" -> writeAtomically((ByteBuf) arguments[0]);
                        default -> null;
                    }));
            server.decode(server.context(), Http2CodecUtil.connectionPrefaceBuf(), List.of());
            receive(Http2FrameTypes.SETTINGS, 0, 0, new byte[0]);
        }

        private Void writeAtomically(ByteBuf frames) {
            while (frames.isReadable()) {
                int length = frames.readMedium();
                byte type = frames.readByte();
                sentFrames
                        .computeIfAbsent(frames.skipBytes(1).readInt(), stream -> new ArrayList<>())
                        .add(type);
                frames.skipBytes(length);
            }
            frames.release();
            return null;
        }

        void receive(int type, int flags, int stream, byte[] payload) {
            var frame = Unpooled.buffer()
                    .writeMedium(payload.length)
                    .writeByte(type)
                    .writeByte(flags)
                    .writeInt(stream);
            loop.execute(() -> server.decode(server.context(), frame.writeBytes(payload), List.of()));
            loop.execute(server::flush);
            loop.runDue();
        }

        ServerCall<WatchRequest, WatchResponse> open(int stream) {
            receive(
                    Http2FrameTypes.HEADERS,
                    Http2Flags.END_HEADERS,
                    stream,
                    HeaderBlocks.request("http", "localhost", METHOD.getFullMethodName(), new Metadata()));
            calls.getLast().sendHeaders(new Metadata());
            loop.runDue();
            return calls.getLast();
        }

        @Override
        public void onMessage(WatchRequest message) {
            events.add("message");
        }

        @Override
        public void onComplete() {
            events.add("end");
        }

        @Override
        public void onCancel() {
            events.add("end");
        }

        @Override
        public void onReady() {
            whenReady.run();
        }

        void assertEvents(String... expected) {
            assertThat(events).as("the service's events").containsExactly(expected);
            assertThat(allocator.metric().usedDirectMemory()
                            + allocator.metric().usedHeapMemory())
                    .as("unreleased bytes")
                    .isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void responsesAreSentInOrder(int streams) {
        Race.explore(1_000, race -> {
            var connection = new Connection();
            var ids = List.of(1, 3).subList(0, streams);
            for (int id : ids) {
                var call = connection.open(id);
                race.thread(() -> respond(call), () -> call.close(Status.OK, new Metadata()), connection.loop::runDue);
            }
            if (streams == 1) {
                race.thread(connection.loop::runDue);
            }
            race.atEnd(() -> ids.forEach(id -> assertThat(connection.sentFrames.get(id))
                    .as("frame types of stream %d", id)
                    .startsWith(Http2FrameTypes.HEADERS, Http2FrameTypes.DATA, Http2FrameTypes.HEADERS)));
        });
    }

    @Test
    void messagesThatAreRequestedWhileTheyArriveAreDelivered() {
        Race.explore(1_000, race -> {
            var connection = new Connection();
            var call = connection.open(1);
            var twoEmptyMessages = new byte[10];
            race.thread(
                    () -> connection.receive(Http2FrameTypes.DATA, 0, 1, twoEmptyMessages),
                    () -> call.request(1),
                    connection.loop::runDue);
            race.thread(() -> call.request(1), connection.loop::runDue);
            race.atEnd(() -> connection.assertEvents("message", "message"));
        });
    }

    @Test
    void callThatIsResetWhileItRespondsEndsOnceAndReleasesItsBuffers() {
        Race.explore(race -> {
            var connection = new Connection();
            var call = connection.open(1);
            race.thread(() -> respond(call), connection.loop::runDue);
            race.thread(() -> connection.receive(Http2FrameTypes.RST_STREAM, 0, 1, new byte[Integer.BYTES]));
            race.atEnd(() -> connection.assertEvents("end"));
        });
    }

    @Test
    void serviceThatFindsItsCallNotReadyIsToldWhenItIs() {
        Race.explore(race -> {
            var connection = new Connection();
            var call = connection.open(1);
            var ready = new Signal();
            connection.whenReady = ready::set;
            call.setOnReadyThreshold(1);
            respond(call);
            race.thread(connection.loop::runDue);
            race.thread(() -> respond(call), connection.loop::runDue, () -> {
                while (!call.isReady()) {
                    ready.await();
                }
            });
        });
    }

    private static void respond(ServerCall<?, WatchResponse> call) {
        call.sendMessage(WatchResponse.getDefaultInstance());
    }
}
