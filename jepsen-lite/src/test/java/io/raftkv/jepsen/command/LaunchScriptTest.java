package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what {@code bin/jepsen-lite} does before it starts the tester, with a {@code java} that only records its
 * locale.
 */
@EnabledOnOs(OS.LINUX)
class LaunchScriptTest {
    private static final String JAVA = """
            #!/bin/sh
            if [ "$1" = -version ]; then
              echo 'openjdk version "25.0.1"' >&2
            else
              locale charmap >"$CALLED"
              echo "$target" >"$CALLED.target"
              printf '%s\n' "$@" >"$CALLED.arguments"
            fi
            """;

    @TempDir
    private Path installation;

    /** Otherwise Java cannot open a file whose name is not ASCII. */
    @Test
    void namesOfFilesAreReadAsUtf8WithoutALocaleAndOtherVariablesStay() throws IOException, InterruptedException {
        copy(Path.of("bin"), "jepsen-lite/bin", "jepsen-lite");
        copy(Path.of("../raft-core/launcher"), "raft-core/launcher", "start.sh", "java.sh", "build.sh", "cache.sh");
        Files.createDirectories(installation.resolve("jepsen-lite/selftest/target/lib"));
        Files.createFile(installation.resolve("jepsen-lite/selftest/target/jepsen-lite-selftest-1.jar"));
        Path java = Files.createDirectories(installation.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, JAVA);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));

        var builder = new ProcessBuilder(
                installation.resolve("jepsen-lite/bin/jepsen-lite").toString(), "list");
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
        builder.environment().put("JAVA_HOME", installation.resolve("jdk").toString());
        builder.environment().put("target", "mine");
        builder.environment().put("CALLED", installation.resolve("called").toString());
        assertThat(builder.inheritIO().start().waitFor()).isZero();

        assertThat(installation.resolve("called")).hasContent("UTF-8");
        assertThat(installation.resolve("called.target")).hasContent("mine");
        // The program suggests commands that work where it was called.
        assertThat(installation.resolve("called.arguments"))
                .content()
                .contains("-Draftkv.jepsen.program=" + installation.resolve("jepsen-lite/bin/jepsen-lite"));
    }

    private void copy(Path from, String to, String... names) throws IOException {
        Path directory = Files.createDirectories(installation.resolve(to));
        for (String name : names) {
            Files.copy(from.resolve(name), directory.resolve(name));
        }
    }
}
