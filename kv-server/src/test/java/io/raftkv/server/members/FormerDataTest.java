package io.raftkv.server.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

    @ParameterizedTest
    @EnumSource
    void nothingIsDeletedExceptThatARemovalReplacesEarlierRemovals(FormerData.Kind kind) throws IOException {
        var parts = List.of("keyspaces", "store", "raft");
        var removals = List.of("removed-20200101-000000-000", "removed-20210101-000000-000");
        var names = new ArrayList<>(similarNames());
        names.addAll(parts);
        for (var name : names) {
            Files.writeString(Files.createDirectories(dataDir.resolve(name)).resolve("file"), name);
        }
        Files.writeString(dataDir.resolve("member"), "identity");
        var aside = dataDir.resolve(kind.word() + "-20220101-000000-000");

        new FormerData(dataDir, kind, aside).moveAside();

        for (var name : names) {
            var directory = (parts.contains(name) ? aside : dataDir).resolve(name);
            if (kind == FormerData.Kind.REMOVED && removals.contains(name)) {
                assertThat(directory).doesNotExist();
            } else {
                assertThat(directory.resolve("file")).hasContent(name);
            }
        }
        assertThat(dataDir.resolve("member")).hasContent("identity");
        assertThat(aside.resolve("member")).hasContent("identity");
    }

    @Test
    void onlyDamagedDataWithKeyspacesIsOfferedForRecoveryTheOldestFirst() throws IOException {
        for (var name : similarNames()) {
            Files.createDirectories(dataDir.resolve(name).resolve("keyspaces"));
        }
        Files.createDirectories(dataDir.resolve("damaged-20220101-000000-000"));

        assertThat(FormerData.withKeyspaces(dataDir))
                .map(path -> path.getFileName().toString())
                .containsExactly("damaged-20200101-000000-000", "damaged-20210101-000000-000");
    }

    /** The names that a server gives to former data, and those that an operator might give to copies. */
    private static List<String> similarNames() {
        var endings = List.of("", "-old", "-20210101-000000-000", "-20200101-000000-000", "-20200101-000000-000.copy");
        return List.of("damaged", "removed", "my-damaged", "my-removed", "store-copy").stream()
                .flatMap(word -> endings.stream().map(word::concat))
                .toList();
    }
}
