package io.raftkv.raft.internal.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.raftkv.raft.internal.transport.InboundBytes;
import java.util.ArrayList;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class InboundBytesTest {

    @Test
    void serviceSeesTheBeginningOfAMessageAndFreesItByClosingTheCall() {
        var sizes = new ArrayList<Long>();
        try (var client = new RawClient(() -> InboundBytes.observeCurrentCall(sizes::add)).introduce()) {
            client.open(1);
            var served = client.calls.getLast();
            served.call.request(1);

            client.data(1, Arrays.copyOf(RawClient.framed(0, new byte[900]), 500));
            assertThat(sizes).containsExactly(500L);
            assertThat(served.messages).isEmpty();

            served.call.close(Status.RESOURCE_EXHAUSTED, new Metadata());
            client.frames();
            assertThat(client.server.openStreams()).isZero();
        }
    }
}
