package io.raftkv.server.api.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PingAnswersTest {

    private static final ByteBuf PING_ANSWER = frame(6, 1);
    private static final ByteBuf PING = frame(6, 0);
    private static final ByteBuf HEADERS = frame(1, 4);

    private final EmbeddedChannel channel = new EmbeddedChannel(new PingAnswers());

    PingAnswersTest() {
        channel.freezeTime();
    }

    @Test
    void answerLeavesWithTheNextResponse() {
        send(PING_ANSWER);
        assertThat(channel.outboundMessages()).isEmpty();
        send(HEADERS);
        assertThat(channel.outboundMessages()).containsExactly(PING_ANSWER, HEADERS);
    }

    @Test
    void answerLeavesAloneIfNoResponseFollows() {
        send(PING_ANSWER);
        pass(PingAnswers.LONGEST_WAIT_MILLIS - 1);
        assertThat(channel.outboundMessages()).isEmpty();
        pass(1);
        assertThat(channel.outboundMessages()).containsExactly(PING_ANSWER);
    }

    @Test
    void nothingElseWaits() {
        send(PING);
        send(HEADERS);
        assertThat(channel.outboundMessages()).containsExactly(PING, HEADERS);
    }

    private void send(ByteBuf frame) {
        channel.write(frame);
        channel.flush();
    }

    private void pass(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    private static ByteBuf frame(int type, int flags) {
        return Unpooled.copiedBuffer(
                new byte[] {0, 0, 8, (byte) type, (byte) flags, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 7, 8});
    }
}
