package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftkv.common.FreePorts;
import io.raftkv.raft.transport.PeerSecurity;
import io.raftkv.server.config.Url;
import io.raftkv.server.proto.CandidateAnswer;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BootstrapCandidateTest {

    private final PeerClient peers = new PeerClient(new PeerSecurity.Plaintext());
    private final Url url =
            new Url(Url.Scheme.HTTP, "127.0.0.1", FreePorts.pick(1).getFirst());

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void thePortIsFreeAfterClosingEvenOnAnInterruptedThread() {
        for (int round = 0; round < 50; round++) {
            var candidate = new BootstrapCandidate(CandidateAnswer.getDefaultInstance(), Set.of());
            candidate.listen(peers, List.of(url));

            Thread.currentThread().interrupt();
            candidate.close();

            assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
            assertThatCode(() -> new ServerSocket(url.port(), 1, InetAddress.getByName(url.host())).close())
                    .doesNotThrowAnyException();
        }
    }
}
