package io.raftkv.server.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class PipeTest {

    private final Wire wire = new Wire();
    private final EmbeddedChannel source = new EmbeddedChannel();
    private final EmbeddedChannel sink = new EmbeddedChannel();

    @Test
    void whatWasHeldIsDeliveredBeforeTheEnd() {
        source.pipeline().addLast(new Pipe(wire, source, sink));
        wire.cut();
        source.writeInbound(Unpooled.copiedBuffer("last words", StandardCharsets.UTF_8));
        source.close();
        source.runPendingTasks();
        assertThat(sink.<ByteBuf>readOutbound()).isNull();
        assertThat(sink.isOpen()).isTrue();

        wire.mend();
        source.runPendingTasks();
        sink.runPendingTasks();

        ByteBuf delivered = sink.readOutbound();
        assertThat(delivered).isNotNull();
        assertThat(delivered.toString(StandardCharsets.UTF_8)).isEqualTo("last words");
        assertThat(sink.isOpen()).isFalse();
        delivered.release();
    }

    @Test
    void expeditedDataDoesNotHoldUpLaterData() {
        source.pipeline().addLast(new Pipe(wire, source, sink));
        wire.setConditions(Wire.Conditions.delayedBy(Duration.ofDays(1)));
        source.writeInbound(Unpooled.copiedBuffer("first", StandardCharsets.UTF_8));
        assertThat(sink.outboundMessages()).isEmpty();

        wire.setConditions(Wire.Conditions.GOOD);
        wire.expedite();
        source.runPendingTasks();
        source.writeInbound(Unpooled.copiedBuffer("second", StandardCharsets.UTF_8));

        assertThat(sink.outboundMessages())
                .map(data -> ((ByteBuf) data).toString(StandardCharsets.UTF_8))
                .containsExactly("first", "second");
    }
}
