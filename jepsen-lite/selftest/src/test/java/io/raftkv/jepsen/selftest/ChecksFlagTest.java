package io.raftkv.jepsen.selftest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.command.JepsenLite;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What this module adds to the tester's command line. */
class ChecksFlagTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void aCheckIsListedAndRunsWithAnySeedIfItIsSelected(@TempDir Path directory) {
        assertThat(run("list")).isZero();
        assertThat(out.toString(UTF_8)).contains("crash-points", "catch-up");

        assertThat(run("run", "--time=3s", "--checks=catch-up", "--report=" + directory))
                .isZero();
        assertThat(directory.resolve("junit.xml")).content().contains("good: catch-up", "--checks catch-up");
        assertThat(run("run", "--time=3s", "--checks=operator")).isEqualTo(2);
        assertThat(run("run", "--time=3s", "--checks=ketchup")).isEqualTo(2);
    }

    private int run(String... arguments) {
        var printed = new PrintStream(out, true, UTF_8);
        return JepsenLite.run(arguments, printed, printed);
    }
}
