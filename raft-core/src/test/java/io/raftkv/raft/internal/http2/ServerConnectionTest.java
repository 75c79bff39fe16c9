package io.raftkv.raft.internal.http2;

import static io.netty.handler.codec.http2.Http2FrameTypes.CONTINUATION;
import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.PING;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static io.raftkv.raft.internal.http2.RawClient.MAX_MESSAGE;
import static io.raftkv.raft.internal.http2.RawClient.WINDOW;
import static io.raftkv.raft.internal.http2.RawClient.framed;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.raftkv.raft.internal.http2.RawClient.Frame;
import io.raftkv.raft.internal.http2.RawClient.Served;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ServerConnectionTest {

    private static final int FIRST_WINDOW = 65_535;

    private final RawClient client = new RawClient().introduce();

    @AfterEach
    void everyBufferIsReleased() {
        client.close();
        assertThat(client.allocator.metric().usedDirectMemory()).isZero();
        assertThat(client.allocator.metric().usedHeapMemory()).isZero();
    }

    private Served call(int stream, String... headers) {
        client.open(stream, headers);
        return client.calls.getLast();
    }

    private Served answering(int stream, int bytes) {
        var served = call(stream);
        served.call.sendHeaders(new Metadata());
        served.call.sendMessage(new byte[bytes - 5]);
        return served;
    }

    private String status() throws Exception {
        return String.valueOf(client.lastHeaders().get("grpc-status"));
    }

    @Test
    void messagesAndTheEndAreDeliveredOnlyWhenRequested() {
        var served = call(1);
        client.data(1, framed(0, new byte[] {1}));
        client.send(DATA, Http2Flags.END_STREAM, 1, framed(0, new byte[] {2}));
        assertThat(served.messages).isEmpty();

        served.call.request(1);
        client.frames();
        assertThat(served.messages).hasSize(1);
        assertThat(served.events).isEmpty();

        served.call.request(1);
        client.frames();
        assertThat(served.messages).containsExactly(new byte[] {1}, new byte[] {2});
        assertThat(served.events).containsExactly("half-close");
    }

    @Test
    void streamThatIsNotReadGetsNoCreditButTheConnectionDoes() {
        var served = call(1);
        client.data(1, framed(0, new byte[WINDOW - 5]));
        for (int i = 1; i < RawClient.SETTINGS.connectionWindowBytes() / WINDOW; i++) {
            call(2 * i + 1);
            client.data(2 * i + 1, framed(0, new byte[WINDOW - 5]));
        }
        assertThat(client.frames(WINDOW_UPDATE)).extracting(Frame::stream).containsOnly(0);

        served.call.request(2);
        assertThat(client.frames(WINDOW_UPDATE)).extracting(Frame::stream).contains(1);
    }

    @Test
    void messageLargerThanTheWindowArrives() {
        var served = call(1);
        served.call.request(1);
        client.data(1, framed(0, new byte[MAX_MESSAGE]));

        assertThat(served.messages).containsExactly(new byte[MAX_MESSAGE]);
    }

    @Test
    void deliveredMessagesAreCreditedEvenIfNoFurtherOneIsRequested() {
        call(1).call.request(1);

        client.data(1, framed(0, new byte[WINDOW - 5]));

        assertThat(client.frames(WINDOW_UPDATE).stream()
                        .mapToInt(frame -> frame.payload().getInt(0))
                        .sum())
                .isGreaterThanOrEqualTo(WINDOW / 2);
    }

    @Test
    void requestedMessageGetsAllItsCreditAtOnce() {
        call(1).call.request(1);

        client.data(1, Arrays.copyOf(framed(0, new byte[MAX_MESSAGE]), 5));

        assertThat(client.frames(WINDOW_UPDATE).getFirst().payload().getInt(0)).isEqualTo(MAX_MESSAGE + 5 - WINDOW);
    }

    @Test
    void dataThatHasCrossedAResetIsIgnored() { // RFC 9113, 5.1
        call(1).call.close(Status.NOT_FOUND, new Metadata());
        assertThat(client.frames(RST_STREAM)).hasSize(1);

        client.data(1, new byte[WINDOW]);

        assertThat(client.frames(RST_STREAM)).hasSize(1);
    }

    @Test
    void dataAfterTheClientsOwnResetIsRefusedOnce() {
        call(1);
        client.sendInt(RST_STREAM, 1, 8);

        client.data(1, new byte[WINDOW]);

        assertThat(client.frames(RST_STREAM))
                .extracting(frame -> frame.payload().getUnsignedInt(0))
                .containsExactly(Http2Error.STREAM_CLOSED.code());
    }

    @Test
    void bodyBeyondItsContentLengthIsResetBeforeItEnds() { // RFC 9113, 8.1.1
        var headers = new DefaultHttp2Headers().method("POST").scheme("http").path("/");
        client.send(HEADERS, Http2Flags.END_HEADERS, 1, HeaderBlocks.of(headers.setInt("content-length", 4)));
        client.data(1, new byte[4]);
        assertThat(client.frames(RST_STREAM)).isEmpty();

        client.data(1, new byte[1]);

        assertThat(client.frames(RST_STREAM))
                .extracting(frame -> frame.payload().getUnsignedInt(0))
                .containsExactly(Http2Error.PROTOCOL_ERROR.code());
    }

    @Test
    void refusalOfAnEncodingNamesTheAcceptedOnes() throws Exception {
        client.open(1, "grpc-encoding", "deflate");

        assertThat(status()).isEqualTo("12");
        assertThat(client.lastHeaders().get("grpc-accept-encoding")).hasToString("identity,gzip");
    }

    @Test
    void streamThatExceedsItsWindowIsReset() {
        var served = call(1);
        client.data(1, new byte[WINDOW + 1]);

        assertThat(served.events).containsExactly("cancel");
        assertThat(client.frames(RST_STREAM).getFirst().payload().getUnsignedInt(0))
                .isEqualTo(Http2Error.FLOW_CONTROL_ERROR.code());
    }

    @Test
    void responseWaitsForBothWindows() {
        var served = answering(1, 3 * FIRST_WINDOW);
        served.call.close(Status.OK, new Metadata());
        assertThat(client.dataBytes(1)).isEqualTo(FIRST_WINDOW);

        client.sendInt(WINDOW_UPDATE, 1, 2 * FIRST_WINDOW);
        assertThat(client.dataBytes(1)).isEqualTo(FIRST_WINDOW);
        client.sendInt(WINDOW_UPDATE, 0, FIRST_WINDOW);
        assertThat(client.dataBytes(1)).isEqualTo(2 * FIRST_WINDOW);
        assertThat(served.events).isEmpty();
        client.sendInt(WINDOW_UPDATE, 0, FIRST_WINDOW);
        assertThat(client.dataBytes(1)).isEqualTo(3 * FIRST_WINDOW);
        assertThat(served.events).containsExactly("complete");
    }

    @Test
    void streamThatIsNotReadHoldsUpNoOtherAndIsNotReady() {
        client.sendInt(WINDOW_UPDATE, 0, 10 * FIRST_WINDOW);
        var blocked = answering(1, 3 * FIRST_WINDOW);
        var other = answering(3, 100);

        assertThat(client.dataBytes(3)).isEqualTo(100);
        assertThat(blocked.call.isReady()).isFalse();
        assertThat(other.call.isReady()).isTrue();
    }

    @Test
    void nothingIsWrittenToASocketThatIsFull() {
        client.channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        answering(1, 100);
        assertThat(client.dataBytes(1)).isZero();

        client.channel.unsafe().outboundBuffer().setUserDefinedWritability(1, true);
        assertThat(client.dataBytes(1)).isEqualTo(100);
    }

    @Test
    void deadlineCancelsTheCall() {
        var served = call(1, "grpc-timeout", "1500m");
        client.pass(Duration.ofMillis(1499));
        assertThat(served.events).isEmpty();

        client.pass(Duration.ofMillis(1));
        assertThat(served.events).containsExactly("cancel");
        assertThat(served.context.isCancelled()).isTrue();
        assertThat(client.frames(RST_STREAM)).hasSize(1);
    }

    @Test
    void oversizedMessageIsRefusedBeforeItArrives() throws Exception {
        var served = call(1);
        served.call.request(1);
        client.data(1, new byte[] {0, -1, -1, -1, -1});

        assertThat(status()).isEqualTo("8");
        assertThat(served.events).containsExactly("cancel");
    }

    @Test
    void compressedMessageIsLimitedByItsRealSize() throws Exception {
        var served = call(1, "grpc-encoding", "gzip");
        served.call.request(2);
        client.data(1, framed(1, gzip(new byte[MAX_MESSAGE])));
        client.data(1, framed(1, gzip(new byte[MAX_MESSAGE + 1])));

        assertThat(served.messages).containsExactly(new byte[MAX_MESSAGE]);
        assertThat(status()).isEqualTo("8");
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(bytes);
        }
        return compressed.toByteArray();
    }

    @Test
    void serviceThatThrowsEndsOnlyItsCall() throws Exception {
        var served = call(1);
        var other = call(3);
        served.call.request(1);
        client.data(1, framed(0, new byte[] {'!'}));

        assertThat(status()).isEqualTo("2");
        assertThat(served.events).containsExactly("cancel");
        assertThat(other.events).isEmpty();
    }

    @Test
    void longStatusContinuesInFurtherFrames() {
        call(1).call.close(Status.INTERNAL.withDescription("x".repeat(40_000)), new Metadata());

        assertThat(client.frames()).extracting(Frame::type).startsWith(HEADERS, CONTINUATION, CONTINUATION);
    }

    @Test
    void streamsBeyondTheLimitAreRefused() {
        for (int i = 0; i <= RawClient.SETTINGS.maxStreams(); i++) {
            client.open(2 * i + 1);
        }
        assertThat(client.calls).hasSize(RawClient.SETTINGS.maxStreams());
        assertThat(client.frames(RST_STREAM).getFirst().payload().getUnsignedInt(0))
                .isEqualTo(Http2Error.REFUSED_STREAM.code());

        client.data(2 * RawClient.SETTINGS.maxStreams() + 1, framed(0, new byte[1]));
        assertThat(client.channel.isOpen()).isTrue();
    }

    @Test
    void largeHeadersEndTheirStreamAndEndlessOnesTheConnection() {
        client.open(1, "large", "x".repeat(16_200));
        assertThat(client.calls).isEmpty();
        assertThat(client.frames(RST_STREAM)).hasSize(1);
        client.ping(1);
        assertThat(client.frames(PING)).hasSize(1);

        client.send(HEADERS, 0, 3, new byte[16_000]);
        client.send(CONTINUATION, 0, 3, new byte[16_000]);
        assertThat(client.goodbye()).isNotNull();
    }

    @Test
    void floodOfResetsEndsTheConnection() {
        for (int i = 0; i <= ServerConnection.MAX_RESETS; i++) {
            assertThat(client.channel.isOpen()).isTrue();
            client.open(2 * i + 1);
            client.sendInt(RST_STREAM, 2 * i + 1, 8);
        }
        assertThat(client.goodbye()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void clientThatDoesNotReadItsAnswersIsDisconnected() {
        client.channel.unsafe().outboundBuffer().setUserDefinedWritability(1, false);
        for (int i = 0; i <= GrpcConnection.MAX_UNREAD_ANSWERS; i++) {
            client.send(SETTINGS, 0, 0, new byte[0]);
        }
        assertThat(client.goodbye()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void pingsMayComeAtTheirIntervalButNoFaster() {
        for (int i = 0; i < 10; i++) {
            client.pass(RawClient.SETTINGS.minPingInterval());
            client.ping(i);
        }
        assertThat(client.frames(PING)).hasSize(10);

        client.ping(1);
        client.ping(2);
        client.ping(3);
        assertThat(client.goodbye()).isEqualTo(Http2Error.ENHANCE_YOUR_CALM);
    }

    @Test
    void bandwidthPingIsAnsweredAfterAWhileOrAfterMuchData() {
        client.ping(ClientPings.GO_BANDWIDTH_PING);
        assertThat(client.frames(PING)).isEmpty();
        client.pass(Duration.ofMillis(ClientPings.HOLD_MILLIS));
        assertThat(client.frames(PING)).hasSize(1);

        client.ping(ClientPings.GO_BANDWIDTH_PING);
        answering(1, ClientPings.HOLD_BYTES);
        assertThat(client.frames(PING)).hasSize(2);
    }

    @Test
    void silentClientIsAskedAndThenDisconnected() {
        var served = call(1);
        client.pass(RawClient.SETTINGS.pingInterval());
        assertThat(client.frames(PING)).hasSize(1);
        client.send(PING, Http2Flags.ACK, 0, new byte[8]);
        client.pass(RawClient.SETTINGS.pingTimeout());
        assertThat(served.events).isEmpty();

        client.pass(RawClient.SETTINGS.pingInterval());
        client.pass(RawClient.SETTINGS.pingTimeout());
        assertThat(served.events).containsExactly("cancel");
        assertThat(client.channel.isOpen()).isFalse();
    }

    @Test
    void clientWhoseOwnPingWouldWaitBehindItsDataHearsFromTheServer() {
        call(1).call.request(1);
        client.pass(ClientPings.BETWEEN_SIGNS_OF_LIFE);
        client.data(1, framed(0, new byte[100]));
        assertThat(client.frames(PING)).isEmpty();

        client.data(1, framed(0, new byte[ClientPings.BYTES_PER_SIGN_OF_LIFE]));
        client.data(1, framed(0, new byte[ClientPings.BYTES_PER_SIGN_OF_LIFE]));
        assertThat(client.frames(PING)).hasSize(1);

        client.pass(ClientPings.BETWEEN_SIGNS_OF_LIFE);
        client.data(1, framed(0, new byte[100]));
        assertThat(client.frames(PING)).hasSize(2);
    }

    @Test
    void clientThatNeverIntroducesItselfIsDisconnected() {
        try (var silent = new RawClient()) {
            silent.pass(Duration.ofSeconds(ServerConnection.INTRODUCTION_SECONDS));
            assertThat(silent.channel.isOpen()).isFalse();
        }
    }

    @Test
    void stoppingServerFinishesCallsThatWereUnderWayAndRefusesLaterOnes() {
        client.server.drain();
        var underWay = call(1);
        client.send(
                PING,
                Http2Flags.ACK,
                0,
                ByteBufUtil.getBytes(client.frames(PING).getFirst().payload()));
        client.open(3);
        assertThat(client.frames(GO_AWAY))
                .extracting(frame -> frame.payload().getInt(0))
                .containsExactly(Integer.MAX_VALUE, 1);
        assertThat(client.calls).hasSize(1);
        assertThat(client.channel.isOpen()).isTrue();

        underWay.call.close(Status.OK, new Metadata());
        assertThat(client.goodbye()).isEqualTo(Http2Error.NO_ERROR);
        assertThat(underWay.events).containsExactly("complete");
    }
}
