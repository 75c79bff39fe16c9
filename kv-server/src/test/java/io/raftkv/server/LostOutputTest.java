package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.ctl.KvctlRun;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code kvctl} with a standard output that takes no more. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
class LostOutputTest {

    @Test
    void outputToAFullDiskIsAFailure() throws IOException, InterruptedException {
        var kvctl = KvctlRun.process("version")
                .redirectOutput(new File("/dev/full"))
                .start();

        assertThat(kvctl.getErrorStream()).asString(StandardCharsets.UTF_8).contains("its output could not be written");
        assertThat(kvctl.waitFor()).isOne();
    }

    @Test
    void aWatchEndsQuietlyWhenItsReaderHasLeft(@TempDir Path directory) throws IOException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            client.put("key", "value");
            var kvctl = KvctlRun.process("--endpoints=" + place.endpoint(), "watch", "--rev=1", "key")
                    .start();
            try {
                kvctl.getInputStream().close();

                await().until(() -> {
                    client.put("key", "again");
                    return !kvctl.isAlive();
                });

                assertThat(kvctl.exitValue()).isZero();
                assertThat(kvctl.getErrorStream())
                        .asString(StandardCharsets.UTF_8)
                        .doesNotContain("kvctl");
            } finally {
                kvctl.destroyForcibly();
            }
        }
    }
}
