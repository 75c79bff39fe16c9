package io.raftkv.server.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With HTTP/1. The test of the JUnit extension has a real client of gRPC. */
class ResponseLossTest {
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

    private final AtomicInteger losses = new AtomicInteger();
    private final ResponseLoss loss = new ResponseLoss(losses::incrementAndGet);
    private final EmbeddedChannel connection = new EmbeddedChannel(loss.newHandler());

    @ParameterizedTest
    @ValueSource(strings = {"/v3/lease/keepalive", "/v3/watch", "/v3beta/watch", "/v3/election/observe"})
    void streamLeavesTheLossToTheNextRequest(String path) {
        loss.setArmed(true);
        request("POST " + path + " HTTP/1.1\r\n\r\n");
        request("{}");
        respond(OK);
        assertThat(losses).hasValue(0);

        request("POST /v3/kv/put HTTP/1.1\r\n\r\n{}");
        respond(OK);
        assertThat(losses).hasValue(1);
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

    private void request(String text) {
        connection.writeInbound(Unpooled.copiedBuffer(text, US_ASCII));
    }

    private void respond(String text) {
        var unused = connection.writeAndFlush(Unpooled.copiedBuffer(text, US_ASCII));
    }
}
