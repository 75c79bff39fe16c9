package io.raftkv.raft.exercise.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Folder;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PlayServerTest {

    private Folder folder;
    private PlayServer server;
    private URI page;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        folder = new Folder(directory, Course.named("elections"));
        folder.create(Core.ofProject(), Path.of(""));
        server = new PlayServer(folder);
        page = URI.create(server.address());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void pagePlaysTheStudentsCodeAsItIsAtEachLoad() throws IOException {
        change("raft.currentTerm() + 1", "raft.currentTerm() + 41");
        assertThat(ask("", "")).contains("your code, exercise elections", "raft.currentTerm() + 41");
        assertThat(ask("act", "3 WITHOUT_PRE_VOTE  t1")).contains("\"term\":41");
        assertThat(ask("act", "3 WITHOUT_PRE_VOTE t1 t1")).contains("\"term\":82");
        assertThat(ask("act", "3 WITHOUT_PRE_VOTE t2 t1")).doesNotContain("\"term\":82"); // another future

        change("+ 41", "+ not Java");
        assertThat(ask("", "")).contains("500", "Candidate.java:", "reload");
    }

    @Test
    void voteThatACoreHasForgottenIsNotShown() throws IOException {
        Path raft = folder.sourceOf("Raft");
        Files.writeString(raft, Files.readString(raft).replace("votedFor = state.votedFor();", ""));
        ask("", "");

        assertThat(ask("act", "3 WITHOUT_PRE_VOTE t1 x1")).contains("\"votedFor\":1");
        assertThat(ask("act", "3 WITHOUT_PRE_VOTE t1.x1 s1")).doesNotContain("\"votedFor\":1");
    }

    @Test
    void onlyThePrintedAddressIsAnswered() throws IOException {
        assertThat(send(page.getAuthority(), "/", "")).startsWith("HTTP/1.1 403");
        assertThat(send("other.test:" + page.getPort(), page.getPath(), "")).startsWith("HTTP/1.1 403");
        assertThat(ask("act", "nonsense")).startsWith("HTTP/1.1 404");
    }

    private void change(String old, String changed) throws IOException {
        Path source = folder.sourceOf("Candidate");
        Files.writeString(source, Files.readString(source).replace(old, changed));
    }

    private String ask(String question, String body) throws IOException {
        return send(page.getAuthority(), page.getPath() + question, body);
    }

    /** The JDK's clients do not let a caller choose the header Host. */
    private String send(String host, String path, String body) throws IOException {
        try (var socket = new Socket(page.getHost(), page.getPort())) {
            String request = "POST %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s";
            socket.getOutputStream()
                    .write(request.formatted(path, host, body.length(), body).getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
