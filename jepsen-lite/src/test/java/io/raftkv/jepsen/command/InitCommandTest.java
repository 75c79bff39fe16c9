package io.raftkv.jepsen.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitCommandTest {
    @TempDir
    private Path directory;

    private int init() {
        var out = new PrintStream(OutputStream.nullOutputStream());
        return JepsenLite.run(new String[] {"init", directory.toString()}, out, out);
    }

    @Test
    void writesTheExampleThatIsTestedAtNight() {
        assertThat(init()).isZero();

        for (String name : List.of("system.yaml", "client.py")) {
            assertThat(directory.resolve(name)).hasSameBinaryContentAs(Path.of("examples/systems/etcd", name));
        }
    }

    @Test
    void replacesNoFile() throws IOException {
        Path own = Files.writeString(directory.resolve("client.py"), "mine");

        assertThat(init()).isEqualTo(2);
        assertThat(own).hasContent("mine");
        assertThat(directory.resolve("system.yaml")).doesNotExist();
    }
}
