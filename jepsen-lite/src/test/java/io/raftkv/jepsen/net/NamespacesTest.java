package io.raftkv.jepsen.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespacesTest {

    @Test
    void variablesBypassSudoUnchanged(@TempDir Path directory) throws IOException {
        String value = "it's $HOME `id` \\\n\"second\" line";
        Path script = Files.writeString(
                directory.resolve("script"),
                Namespaces.restoring(Map.of("BUG", value, "node.name", "n1", "PATH", System.getenv("PATH"))));

        assertThat(Shell.run("env", "-i", "/bin/sh", script.toString(), "env"))
                .contains("BUG=" + value + "\n", "node.name=n1\n");
    }
}
