package io.raftkv.raft.service;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.internal.transport.proto.ClientProto.ClientRequest;
import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointsTest {

    @ParameterizedTest
    @CsvSource({"700, 700", "-1, 500"})
    void attemptAtASilentServerEndsWithTheTimeOfItsRequest(long millisLeft, long millisWaited) throws IOException {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var endpoints = new Endpoints(
                    1,
                    List.of("127.0.0.1:" + silent.getLocalPort()),
                    new PeerSecurity.Plaintext(),
                    Duration.ofMinutes(1),
                    Endpoints.FIRST_ATTEMPT_TIMEOUT);
            try {
                var attempt = endpoints.call(ClientRequest.newBuilder(), Duration.ZERO, Duration.ofMillis(millisLeft));

                assertThatThrownBy(attempt::join).hasMessageContainingAll("after " + millisWaited + " ms", "majority");
            } finally {
                endpoints.close();
            }
        }
    }
}
