package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalAddress;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.raft.sim.internal.FuzzTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client receives arbitrary frames during a call. */
class DamagedServerFramesTest implements FuzzTarget {

    private static final int REQUESTED_MESSAGES = 8;

    @Test
    void callEndsOnceAndAnOpenConnectionCarriesAnother(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @Test
    void binaryHeaderThatIsNotBase64FailsTheCallWithAReason() {
        var call = new Client()
                .call(FuzzTarget.join(List.of(FrameInput.SETTINGS, trailers(1, HeaderBlocks.of("a-bin", "?")))));

        assertThat(call.ends).extracting(Status::getDescription).containsExactly("a header is malformed");
    }

    @Override
    public List<byte[]> seeds(Path directory) {
        var metadata = new Metadata();
        metadata.put(Metadata.Key.of("a-bin", Metadata.BINARY_BYTE_MARSHALLER), FrameInput.MESSAGE);
        byte[] refusal = HeaderBlocks.trailers(Status.ABORTED.withDescription("100%"), metadata, true);
        return List.of(
                response(1, FrameInput.commonFrames()),
                FuzzTarget.join(List.of(FrameInput.SETTINGS, trailers(1, refusal))));
    }

    private static byte[] response(int stream, byte[] body) {
        byte[] headers = HeaderBlocks.response(new Metadata());
        return FuzzTarget.join(List.of(
                FrameInput.SETTINGS,
                FrameInput.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, headers),
                body,
                trailers(stream, HeaderBlocks.trailers(Status.OK, new Metadata(), false))));
    }

    private static byte[] trailers(int stream, byte[] block) {
        return FrameInput.frame(Http2FrameTypes.HEADERS, FrameInput.LAST_HEADERS, stream, block);
    }

    @Override
    public boolean accepts(byte[] input, Path directory) {
        var client = new Client();
        var first = client.call(input);
        client.receive(FrameInput.SETTINGS);
        boolean isReusable = client.channel.isConnected() && !first.ends.isEmpty();
        if (isReusable) {
            var second = client.call(response(3, FrameInput.message(0, 3)));
            assertThat(second.ends).as("the end of a valid call").containsExactly(Status.OK);
            assertThat(second.messages).containsExactly(FrameInput.MESSAGE);
        }
        client.socket.finishAndReleaseAll();
        client.loop.finishAndReleaseAll();
        assertThat(first.ends).as("the ends of the call").hasSize(1);
        assertThat(first.ends.getFirst().getCause()).as("an internal error").isNull();
        assertThat(first.messages).hasSizeLessThanOrEqualTo(REQUESTED_MESSAGES);
        FrameInput.assertAllReleased(client.allocator);
        return isReusable;
    }

    private static final class Client {
        final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
        final EmbeddedChannel loop = new EmbeddedChannel();
        final EmbeddedChannel socket = new EmbeddedChannel(/* register= */ false, /* hasDisconnect= */ false) {
            @Override
            public void runPendingTasks() {} // unlike a socket, it would report its end within close()
        };
        final LeanChannel channel;

        Client() {
            loop.freezeTime();
            socket.config().setAllocator(allocator);
            ChannelFactory<Channel> sockets = () -> socket;
            var bootstrap = new Bootstrap() {
                @Override
                public <T> Bootstrap option(ChannelOption<T> option, T value) {
                    return this; // Netty would warn that the channel has no options of TCP
                }
            };
            bootstrap.group(loop.eventLoop()).channelFactory(sockets);
            bootstrap.disableResolver().remoteAddress(LocalAddress.ANY);
            channel = new LeanChannel(bootstrap, RawClient.SETTINGS, null, "localhost:1");
        }

        Responses call(byte[] response) {
            var responses = new Responses();
            var call = channel.newCall(RawClient.METHOD);
            call.start(responses, new Metadata());
            call.request(REQUESTED_MESSAGES);
            call.sendMessage(FrameInput.MESSAGE);
            receive(response);
            return responses;
        }

        void receive(byte[] frames) {
            loop.runPendingTasks();
            FrameInput.send(frames, socket, loop::runPendingTasks);
        }
    }

    private static final class Responses extends ClientCall.Listener<byte[]> {
        final List<byte[]> messages = new ArrayList<>();
        final List<Status> ends = new ArrayList<>();

        @Override
        public void onMessage(byte[] message) {
            messages.add(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ends.add(status);
        }
    }
}
