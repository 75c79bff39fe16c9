package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.raftkv.client.internal.Verdict;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

class RequestKindTest {

    private static final Status BROKEN_CONNECTION =
            Status.UNKNOWN.withDescription("channel closed").withCause(new ClosedChannelException());
    private static final Status ANSWER = Status.UNKNOWN.withDescription("channel closed");

    @Test
    void readIsRepeatedIfTheConnectionBreaksButNotAfterAnAnswer() {
        assertThat(RequestKind.READ.mayBeRepeated(Verdict.UNKNOWN, BROKEN_CONNECTION))
                .isTrue();
        assertThat(RequestKind.READ.mayBeRepeated(Verdict.UNKNOWN, ANSWER)).isFalse();
    }

    @Test
    void writeIsNeverRepeatedIfItMayHaveHappened() {
        assertThat(RequestKind.WRITE.mayBeRepeated(Verdict.UNKNOWN, BROKEN_CONNECTION))
                .isFalse();
    }
}
