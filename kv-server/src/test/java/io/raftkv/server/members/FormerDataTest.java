package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerDataTest {

    @TempDir
    Path dataDir;

    /** Only the log shows that there is former data. Without it, a new member would start with the old store. */
    @Test
    void theLogStaysUntilTheStoreHasBeenMoved() throws IOException {
        Files.createDirectories(dataDir.resolve("raft"));
        Files.createDirectories(dataDir.resolve("store"));
        var aside = dataDir.resolve("damaged");
        var obstacle = Files.createFile(Files.createDirectories(aside).resolve("store"));
        var former = new FormerData(dataDir, FormerData.Kind.DAMAGED, aside);

        assertThatThrownBy(former::moveAside).isInstanceOf(StartRefusedException.class);
        assertThat(dataDir.resolve("raft")).exists();

        Files.delete(obstacle);
        former.moveAside();
        assertThat(dataDir.toFile().list()).containsExactly("damaged");
        assertThat(aside.toFile().list()).containsExactlyInAnyOrder("raft", "store");
    }
}
