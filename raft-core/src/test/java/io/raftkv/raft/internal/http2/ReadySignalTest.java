package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares flow control with a model, for each backlog and each credit around the threshold. */
class ReadySignalTest {
    private static final int FIRST_WINDOW = 65_535;
    private static final int PREFIX_BYTES = 5;

    @ParameterizedTest
    @ValueSource(ints = {8, Frames.MAX_PAYLOAD, 2 * Frames.MAX_PAYLOAD})
    void callIsToldOnceWhenItsBacklogFallsBelowTheThreshold(int threshold) {
        for (int backlog = threshold - 2; backlog <= threshold + 2; backlog++) {
            for (int credit : List.of(1, 2, 3, backlog - 1, backlog, backlog + 1)) {
                drain(threshold, backlog, credit, 0);
                drain(threshold, backlog, credit, 1);
            }
        }
    }

    /** {@code narrow} is the window that holds the backlog back: 0 for the connection's, and 1 for the stream's. */
    private static void drain(int threshold, int backlog, int credit, int narrow) {
        try (var client = new RawClient().introduce()) {
            client.open(1);
            client.sendInt(Http2FrameTypes.WINDOW_UPDATE, 1 - narrow, FIRST_WINDOW);
            var served = client.calls.getFirst();
            served.call.setOnReadyThreshold(threshold);
            served.call.sendHeaders(new Metadata());
            served.call.sendMessage(new byte[FIRST_WINDOW - PREFIX_BYTES]);
            client.frames();
            served.readySignals = 0;
            served.call.sendMessage(new byte[backlog - PREFIX_BYTES]);
            for (int granted = 0; granted <= 4 * credit; granted += credit) {
                int sent = Math.min(granted, backlog);
                boolean isReady = backlog - sent < threshold;
                String where = "backlog %d, credit %d in window %d".formatted(backlog, granted, narrow);
                assertThat(client.dataBytes(1)).as(where).isEqualTo(FIRST_WINDOW + sent);
                assertThat(served.call.isReady()).as(where).isEqualTo(isReady);
                assertThat(served.readySignals).as(where).isEqualTo(isReady && backlog >= threshold ? 1 : 0);
                client.sendInt(Http2FrameTypes.WINDOW_UPDATE, narrow, credit);
            }
        }
    }
}
