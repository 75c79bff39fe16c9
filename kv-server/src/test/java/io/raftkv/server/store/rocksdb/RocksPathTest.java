package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

@EnabledIfSystemProperty(named = "sun.jnu.encoding", matches = "UTF-8")
class RocksPathTest {

    @TempDir
    Path directory;

    @Test
    void otherCharactersNeedNoLink() {
        Path store = directory.resolve("Übung 日本/1");

        assertThat(RocksPath.of(store, List.of()).path()).isEqualTo(store);
    }

    @Test
    void linkIsInTheFirstUsableDirectoryUntilItIsClosed(@TempDir Path usable) throws IOException {
        Path store = Files.createDirectories(directory.resolve("📚/1"));

        try (var found = RocksPath.of(store, List.of(store, directory.resolve("missing"), usable))) {
            assertThat(found.path()).startsWithRaw(usable);
            assertThat(found.path().toRealPath()).isEqualTo(store.toRealPath());
        }

        assertThat(usable).isEmptyDirectory();
        assertThat(store).exists();
    }

    @Test
    void withoutAPlaceForTheLinkTheCharacterIsNamedAsTheCause() {
        assertThatThrownBy(() -> RocksPath.of(directory.resolve("📚/1"), List.of(directory.resolve("missing"))))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("emoji", "missing: no such file or directory");
    }

    @Test
    void missingDirectoryIsNotBlamedOnPermissions() {
        assertThatThrownBy(() -> RocksDatabase.openReadOnly(directory.resolve("missing")))
                .hasMessageContaining("No such file")
                .hasMessageNotContaining("permissions");
    }
}
