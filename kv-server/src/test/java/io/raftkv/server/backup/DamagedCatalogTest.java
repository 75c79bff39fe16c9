package io.raftkv.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.Restore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The list of keyspaces in a backup has arbitrary content. */
class DamagedCatalogTest implements FuzzTarget {

    @Test
    void catalogIsRefusedInOneLineOrNamesFilesOfTheBackup(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"format: !!int []", "format: !!map 1", "format: !!int \"\\e\\n\"", "? [&a [*a]]\n: 1"})
    void valueThatYamlCannotConstructIsRefused(String text, @TempDir Path directory) throws Exception {
        assertThat(check(text.getBytes(UTF_8), directory)).isFalse();
    }

    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        var saved = new BackupCatalog.Entry(BackupCatalog.FIRST, 0, 0, 0, BackupCatalog.State.CURRENT, "0a");
        Files.deleteIfExists(directory.resolve(BackupCatalog.FILE));
        new BackupCatalog(List.of(saved, new BackupCatalog.Entry("b", 3, 1L << 40, 5))).writeTo(directory);
        String written = Files.readString(directory.resolve(BackupCatalog.FILE));
        String edited = written
                + "revision-floor: 7\nnote: [&a !!map {b: !!int 0x1}, {<<: *a}, !!binary AQ==, 2020-01-02, 1.5e3]\n";
        return List.of(written.getBytes(UTF_8), edited.getBytes(UTF_8));
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(BackupCatalog.FILE));
        Files.write(directory.resolve(BackupCatalog.FILE), input);
        try {
            assertThat(Restore.catalogOf(directory).keyspaces().stream().map(each -> each.fileIn(directory)))
                    .doesNotHaveDuplicates()
                    .allMatch(file -> directory.equals(file.getParent()));
            return true;
        } catch (BackupException refused) {
            assertThat(refused.getMessage()).contains(BackupCatalog.FILE).doesNotContainPattern("[\\n\\r\\e]");
            return false;
        }
    }
}
