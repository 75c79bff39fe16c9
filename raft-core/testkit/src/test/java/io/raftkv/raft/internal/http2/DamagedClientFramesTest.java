package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.raftkv.raft.sim.internal.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server receives arbitrary frames. Its service echoes the first messages of each call. */
class DamagedClientFramesTest implements FuzzTarget {

    private static final int MESSAGES_PER_CALL = 8;

    @Test
    void connectionNamesAnErrorOrServesAnotherCall(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        var zipped = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(zipped)) {
            gzip.write(FrameInput.MESSAGE);
        }
        byte[] options = HeaderBlocks.of("grpc-timeout", "2S", "grpc-encoding", "gzip", "a-bin", "AQ,Ag");
        byte[] page = HeaderBlocks.of(":method", "PUT", ":scheme", "http", ":path", "/", "content-length", "8");
        return List.of(
                FuzzTarget.join(List.of(
                        request(Http2Flags.END_HEADERS, 1),
                        FrameInput.commonFrames(),
                        FrameInput.message(Http2Flags.END_STREAM, 1))),
                FuzzTarget.join(List.of(
                        request(0, 1),
                        FrameInput.frame(Http2FrameTypes.CONTINUATION, Http2Flags.END_HEADERS, 1, options),
                        FrameInput.frame(Http2FrameTypes.DATA, 0, 1, RawClient.framed(1, zipped.toByteArray())),
                        FrameInput.frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 3, page),
                        FrameInput.message(0, 3),
                        FrameInput.frame(
                                Http2FrameTypes.HEADERS, FrameInput.LAST_HEADERS, 3, HeaderBlocks.of("a", "b")),
                        FrameInput.frame(Http2FrameTypes.RST_STREAM, 0, 1, new byte[Integer.BYTES]))));
    }

    private static byte[] request(int flags, int stream) {
        byte[] block = HeaderBlocks.request("http", "h", RawClient.METHOD.getFullMethodName(), new Metadata());
        return FrameInput.frame(Http2FrameTypes.HEADERS, flags, stream, block);
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws Http2Exception {
        var client = new RawClient().introduce();
        var echo = new Echo(client, new HashSet<>(), new HashSet<>());
        FrameInput.send(input, client.channel, echo);
        FrameInput.send(FrameInput.SETTINGS, client.channel, echo);
        boolean isOpen = client.channel.isOpen();
        if (!isOpen) {
            assertThat(client.goodbye()).as("the error in GOAWAY").isNotNull().isNotEqualTo(Http2Error.NO_ERROR);
        } else if (client.server.lastStream() < Integer.MAX_VALUE) {
            assertServesACall(client, echo);
        }
        client.close();
        for (var served : client.calls) {
            assertThat(String.join(" ", served.events)).matches("(half-close )?(cancel|complete)");
        }
        FrameInput.assertAllReleased(client.allocator);
        return isOpen;
    }

    private static void assertServesACall(RawClient client, Echo echo) throws Http2Exception {
        int credit = (int) (Integer.MAX_VALUE - client.server.sendWindow());
        if (credit > 0) {
            client.sendInt(Http2FrameTypes.WINDOW_UPDATE, 0, credit);
        }
        int stream = (client.server.lastStream() + 1) | 1;
        client.open(stream);
        FrameInput.send(FrameInput.message(Http2Flags.END_STREAM, stream), client.channel, echo);
        assertThat(client.dataBytes(stream))
                .as("bytes of the response to a valid call on stream %d", stream)
                .isEqualTo(RawClient.framed(0, FrameInput.MESSAGE).length);
        assertThat(client.lastHeaders().get("grpc-status")).hasToString("0");
    }

    private record Echo(RawClient client, Set<RawClient.Served> started, Set<RawClient.Served> closed)
            implements Runnable {
        @Override
        public void run() {
            for (var served : client.calls) {
                if (started.add(served)) {
                    served.call.sendHeaders(new Metadata());
                    served.call.request(MESSAGES_PER_CALL);
                    client.channel.runPendingTasks();
                }
                served.messages.forEach(served.call::sendMessage);
                served.messages.clear();
                if (served.events.contains("half-close") && closed.add(served)) {
                    served.call.close(Status.OK, new Metadata());
                }
            }
            client.pass(Duration.ofMillis(100));
        }
    }
}
