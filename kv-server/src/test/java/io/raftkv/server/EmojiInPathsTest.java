package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
class EmojiInPathsTest {

    @Test
    void serverKeyspacesAndBackupsWorkBelowADirectoryWithAnEmoji(@TempDir Path temporary) throws IOException {
        Path directory = Files.createDirectory(temporary.resolve("📚"));
        Path backup = directory.resolve("backup");
        try (var cluster = new TestServers(directory, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "put greeting hello").ok();
            cluster.kvctl(1, "snapshot save " + backup).ok();
            cluster.kvctl(1, "keyspace restore events " + backup + " --replicas=1")
                    .ok();
            assertThat(cluster.kvctl(1, "--keyspace=events get greeting").ok()).contains("hello");
            cluster.stop(1);

            assertThat(TestServers.kvutl("diagnose --data-dir=" + cluster.data(1))
                            .ok())
                    .contains("is intact");
            TestServers.kvutl("snapshot restore " + backup + " --data-dir=" + directory.resolve("restored"))
                    .ok();
        }
    }
}
