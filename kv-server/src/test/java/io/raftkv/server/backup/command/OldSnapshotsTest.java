package io.raftkv.server.backup.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.internal.SnapshotLabel;
import io.raftkv.server.backup.EtcdDatabase;
import io.raftkv.server.backup.TestSnapshots;
import io.raftkv.server.mvcc.KvException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldSnapshotsTest {

    @Test
    void onlyTheOldestSnapshotsWithThePrefixAreDeleted(@TempDir Path directory) throws Exception {
        var oldestFirst = List.of("other-1.db", "kv-notes.txt", "kv-c.db", "kv-a.db", "kv-b.db");
        for (var name : oldestFirst) {
            Files.setLastModifiedTime(
                    save(directory.resolve(name)), FileTime.fromMillis(1000L * oldestFirst.indexOf(name)));
        }

        assertThat(new OldSnapshots(directory, "kv-", line -> {}).prune(2).deleted())
                .isOne();
        assertThat(directory.toFile().list()).hasSize(4).doesNotContain("kv-c.db");
    }

    @Test
    void snapshotsFromAClockThatWasAheadDoNotDisplaceNewOnes(@TempDir Path directory) throws Exception {
        for (int days : List.of(-2, -1, 0, 40, 41)) {
            Files.setLastModifiedTime(
                    save(directory.resolve(days + ".db")),
                    FileTime.from(Instant.now().plus(Duration.ofDays(days))));
        }

        assertThat(new OldSnapshots(directory, "", line -> {}).prune(2).deleted())
                .isOne();
        assertThat(directory.toFile().list()).hasSize(4).doesNotContain("-2.db");
    }

    @Test
    void theKeyspacesOfOneBackupAreNotOldSnapshots(@TempDir Path backup) throws IOException {
        for (var name : List.of("catalog.yaml", "default.db", "events.db")) {
            Files.createFile(backup.resolve(name));
        }

        assertThatThrownBy(() -> new OldSnapshots(backup, "", line -> {}).prune(1))
                .hasMessageContaining("is one backup");
        assertThat(backup.toFile().list()).hasSize(3);
    }

    private static Path save(Path file) throws IOException, KvException {
        try (var frozen = TestSnapshots.store(10).freeze()) {
            var label = new SnapshotLabel(1, 1, Map.of());
            return TestSnapshots.save(new EtcdDatabase(frozen, 1, List.of(1L), label).toFile(), file);
        }
    }
}
