package io.raftkv.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.sim.Damage;
import io.raftkv.server.backup.command.SnapshotStatus;
import io.raftkv.server.backup.restore.BackupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedSnapshotTest {
    private static final int DIGEST_BYTES = 32;

    @TempDir
    Path directory;

    /** Without the digest, which would reveal each change at once. */
    @Test
    void anyFileIsReadOrRefusedInOneLine() throws Exception {
        byte[] saved = Files.readAllBytes(TestSnapshots.save(TestSnapshots.store(60), directory.resolve("whole")));

        Damage.tryOut(Arrays.copyOf(saved, saved.length - DIGEST_BYTES), damaged -> {
            try {
                SnapshotStatus.of(Files.write(directory.resolve("damaged"), damaged));
            } catch (BackupException refused) {
                assertThat(refused.getMessage()).contains("damaged").doesNotContain("\n");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
