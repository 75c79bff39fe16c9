package io.raftkv.raft.playback;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ExplorerPageTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no POSIX permissions")
    void otherUsersCannotReadTheTokenOfAnOpenedPage(@TempDir Path directory) throws IOException {
        String address = "http://127.0.0.1:4711/the-token/live";

        Path argument = Path.of(ExplorerPage.withoutToken(address, directory.resolve("live.html")));

        assertThat(argument.toString()).doesNotContain("the-token");
        assertThat(Files.getPosixFilePermissions(argument)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(argument).content().contains("location.replace(\"" + address + "\")");
    }
}
