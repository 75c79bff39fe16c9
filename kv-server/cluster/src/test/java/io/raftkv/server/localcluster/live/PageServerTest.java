package io.raftkv.server.localcluster.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageServerTest {

    private final List<List<String>> executed = new CopyOnWriteArrayList<>();
    private PageServer server;
    private URI page;

    @BeforeEach
    void start() throws IOException {
        var trace = new LiveTrace(List.of(), () -> Duration.ofSeconds(1), System::nanoTime, sentence -> {});
        server = new PageServer("the page", trace, words -> {
            executed.add(words);
            return "done";
        });
        page = server.address();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String request(String line, String headers, String body) throws IOException {
        try (var socket = new Socket(page.getHost(), page.getPort())) {
            String head = line + " HTTP/1.1\r\n" + headers + "Connection: close\r\nContent-Length: " + body.length();
            socket.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private String ownHost() {
        return "Host: " + page.getAuthority() + "\r\n";
    }

    private String command(String headers, String body) throws IOException {
        return request("POST " + page.resolve("command").getPath(), headers, body);
    }

    @Test
    void pageAndItsOwnCommandsAreServedOnLoopback() throws IOException {
        assertThat(page.getHost()).isEqualTo("127.0.0.1");
        assertThat(request("GET " + page.getPath(), ownHost(), ""))
                .contains(" 200 ", "frame-ancestors 'none'")
                .endsWith("the page");
        assertThat(command(ownHost() + "Origin: http://" + page.getAuthority() + "\r\n", "[\"heal\"]"))
                .endsWith("done");
        assertThat(executed).containsExactly(List.of("heal"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/live", "/events", "/recording", "/00000000000000000000000000000000/live"})
    void nothingIsServedWithoutTheToken(String path) throws IOException {
        assertThat(request("GET " + path, ownHost(), "")).contains(" 403 ").doesNotContain(page.getPath());
    }

    @Test
    void otherOriginsAndHostNamesAreRefusedEvenWithTheToken() throws IOException {
        for (String headers : List.of(
                "",
                "Host: other.example:" + page.getPort() + "\r\n",
                ownHost() + "Origin: http://other.example\r\n",
                ownHost() + "Origin: http://127.0.0.1:1\r\n",
                ownHost() + "Origin: null\r\n")) {
            // JDK 27 itself refuses a request without a host.
            assertThat(command(headers, "[\"heal\"]"))
                    .as(headers)
                    .containsPattern(headers.isEmpty() ? " 40[03] " : " 403 ");
        }
        assertThat(executed).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "heal", "[]", "[null]", "{}", "[[\"heal\"]]", "[\"heal\""})
    void malformedCommandIsRefusedWithTheReason(String body) throws IOException {
        assertThat(command(ownHost(), body)).contains(" 400 ", "JSON array of words");
        assertThat(executed).isEmpty();
    }

    @Test
    void commandBeyondTheLimitIsRefused() throws IOException {
        assertThat(command(ownHost(), "[\"" + "x".repeat(64 << 10) + "\"]")).contains(" 400 ", "at most 64 KiB");
    }
}
