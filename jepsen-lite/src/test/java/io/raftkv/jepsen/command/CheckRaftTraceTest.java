package io.raftkv.jepsen.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckRaftTraceTest {

    @TempDir
    private Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @Test
    void filesOfAllServersGetOneVerdict() throws IOException {
        String a = file("a", "leader");
        String b = file("b", "follower");
        assertThat(check("--format=raft-trace", a, b, a)).isZero();
        assertThat(out.toString(UTF_8)).matches("\\Q" + a + " " + b + "\\E\tgood\t2\t\\d+\\R");
    }

    @Test
    void violationIsExitCode1WithItsLineAndALinkToThePage() throws IOException {
        assertThat(check("--format=raft-trace", file("a", "leader"), file("b", "leader")))
                .isEqualTo(1);
        List<String> lines = out.toString(UTF_8).lines().toList();
        assertThat(lines.get(1)).startsWith(directory.resolve("b") + ":1: b breaks Election Safety");
        Path page = Path.of(URI.create(lines.get(2).replace("Step through it: ", "")));
        assertThat(page).content(UTF_8).startsWith("<!doctype html>");
        Files.delete(page);
    }

    @Test
    void unreadableFileGivesNoVerdictForTheOthers() throws IOException {
        assertThat(check("--format=raft-trace", file("a", "leader"), file("b", "boss")))
                .isEqualTo(2);
        assertThat(out.toString(UTF_8)).isEmpty();
        assertThat(err.toString(UTF_8)).contains("b:1: \"role\" must be");
    }

    @Test
    void onlyHistoriesHaveAModel() {
        assertThat(check("--format=raft-trace", "--model=set", "f")).isEqualTo(2);
        assertThat(check("--format=edn", "f")).isEqualTo(2);
        assertThat(err.toString(UTF_8)).contains("--model does not apply", "--format edn needs --model");
    }

    private String file(String server, String role) throws IOException {
        String step = "{\"server\":\"" + server + "\",\"term\":1,\"role\":\"" + role + "\",\"log\":[]}\n";
        return Files.writeString(directory.resolve(server), step).toString();
    }

    private int check(String... arguments) {
        return JepsenLite.run(
                Stream.concat(Stream.of("check"), Stream.of(arguments)).toArray(String[]::new),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8));
    }
}
