package io.raftkv.server.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test of the JUnit extension has a real client of gRPC. */
class ResponseLossTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

    private final List<String> losses = new ArrayList<>();
    private final ResponseLoss loss = new ResponseLoss(losses::add);
    private final EmbeddedChannel connection = new EmbeddedChannel(loss.newHandler());

    @ParameterizedTest
    @ValueSource(strings = {"/v3/lease/keepalive", "/v3/watch", "/v3beta/watch", "/v3/election/observe"})
    void streamLeavesTheLossToTheNextRequest(String path) {
        loss.setArmed(true);
        request("POST " + path + " HTTP/1.1\r\n\r\n");
        request("{}");
        respond(OK);
        assertThat(losses).isEmpty();

        request("POST /v3/kv/put HTTP/1.1\r\n\r\n{}");
        respond(OK);
        assertThat(losses).containsExactly("/v3/kv/put");
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void connectionBreaksOnlyWhenTheServerHasTheBody() {
        loss.setArmed(true);
        request("POST /v3/kv/put HTTP/1.1\r\nExpect: 100-continue\r\n\r\n");
        respond("HTTP/1.1 100 Continue\r\n\r\n");
        assertThat(connection.isOpen()).isTrue();

        request("{}");
        respond(OK);
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void requestThatBeganEarlierKeepsItsResponse() {
        request("POST /v3/kv/put HTTP/1.1\r\n\r\n");
        loss.setArmed(true);
        request("{}");
        respond(OK);

        assertThat(loss.isArmed()).isTrue();
    }

    @Test
    void requestThatBeganForAHealedLossKeepsItsResponse() {
        loss.setArmed(true);
        request("POST /v3/lock/lock HTTP/1.1\r\n\r\n{}");
        loss.setArmed(false);
        loss.setArmed(true);

        respond(OK);

        assertThat(loss.isArmed()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/etcdserverpb.Lease/LeaseKeepAlive",
                "/etcdserverpb.Watch/Watch",
                "/v3electionpb.Election/Observe"
            })
    void streamOfGrpcThatEndsLeavesTheLossToTheNextRequest(String path) throws Http2Exception {
        var encoder = new DefaultHttp2HeadersEncoder();
        request("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        call(encoder, 1, "/etcdserverpb.KV/Put"); // later calls only refer to this path
        loss.setArmed(true);

        call(encoder, 3, path);
        assertThat(losses).isEmpty();

        call(encoder, 5, "/etcdserverpb.KV/Put");
        assertThat(losses).containsExactly("/etcdserverpb.KV/Put");
    }

    /** Sends a whole request, byte by byte, and an empty frame of data as its response. */
    private void call(Http2HeadersEncoder encoder, int stream, String path) throws Http2Exception {
        var block = Unpooled.buffer();
        encoder.encodeHeaders(stream, new DefaultHttp2Headers().path(path), block);
        var headers = Unpooled.buffer()
                .writeMedium(block.readableBytes())
                .writeByte(1)
                .writeByte(5)
                .writeInt(stream)
                .writeBytes(block);
        while (headers.isReadable()) {
            connection.writeInbound(headers.readBytes(1));
        }
        var _ = connection.writeAndFlush(Unpooled.buffer().writeZero(5).writeInt(stream));
    }

    private void request(String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
    }

    private void respond(String text) {
        var _ = connection.writeAndFlush(Unpooled.copiedBuffer(text, US_ASCII));
    }
}
