package io.raftkv.jepsen.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StatusProbeTest {

    @Test
    void serverThatIsKilledWhileItAnswersGivesNoAnswer() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var probe = new StatusProbe(
                        new InetSocketAddress(server.getInetAddress(), server.getLocalPort()),
                        HttpClient.newHttpClient())) {
            var broken = CompletableFuture.runAsync(() -> answerInPart(server));

            assertThat(probe.snapshots()).isEmpty();
            assertThat(broken).isNotCompletedExceptionally();
        }
    }

    private static void answerInPart(ServerSocket server) {
        try (var connection = server.accept()) {
            connection.getInputStream().read();
            connection
                    .getOutputStream()
                    .write("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nraft_term 1\nraft_".getBytes(US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
