package io.raftkv.client.ctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.FakeServer;
import io.raftkv.client.FakeServer.Behaviour;
import io.raftkv.common.LockFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotCommandsTest {
    private static final int DIGEST_BYTES = 32;

    @TempDir
    Path directory;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(Object... arguments) {
        return Kvctl.run(
                Stream.concat(
                                Stream.of("--command-timeout=5m"),
                                Arrays.stream(arguments).map(Object::toString))
                        .toArray(String[]::new),
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8));
    }

    @Test
    void theSnapshotOfTheFirstServerThatAnswersIsSavedWithItsDigest() throws IOException {
        var file = directory.resolve("snapshot");
        try (var down = FakeServer.that(Behaviour.IS_DOWN);
                var up = FakeServer.that(Behaviour.ANSWERS)) {
            assertThat(run("--endpoints=" + down.endpoint() + "," + up.endpoint(), "snapshot", "save", file))
                    .isZero();
        }
        assertThat(out).hasToString("Snapshot saved at " + file + "\nServer version 3.7.0\n");
        assertThat(Files.readAllBytes(file))
                .startsWith(FakeServer.SNAPSHOT.toByteArray())
                .hasSize(FakeServer.SNAPSHOT.size() + DIGEST_BYTES);
    }

    @Test
    void serversThatKnowNoNoncesAreComparedByTheirClusterIdAlone() throws IOException {
        try (var one = FakeServer.that(Behaviour.ANSWERS);
                var other = FakeServer.that(Behaviour.ANSWERS)) {
            String both = "--endpoints=" + one.endpoint() + "," + other.endpoint();

            assertThat(run(both, "snapshot", "save", directory.resolve("snapshot")))
                    .as(err.toString(UTF_8))
                    .isZero();
        }
    }

    @Test
    void anIncompleteSnapshotReplacesNothing() throws IOException {
        var file = Files.writeString(directory.resolve("snapshot"), "former");
        try (var server = FakeServer.that(Behaviour.REFUSES)) {
            assertThat(run("--endpoints=" + server.endpoint(), "snapshot", "save", file))
                    .isEqualTo(1);
        }
        assertThat(err.toString(UTF_8)).contains("is damaged or incomplete").hasLineCount(1);
        assertThat(directory).isDirectoryNotContaining(other -> !other.equals(file));
        assertThat(file).hasContent("former");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @SuppressWarnings("try") // the lock is only held
    void aSecondCommandForTheSameNameIsRefusedAndTouchesNothing(boolean isOfAll) throws IOException {
        var file = directory.resolve("snapshot");
        var begun = Files.writeString(directory.resolve("snapshot.part"), "begun");
        try (var server = FakeServer.that(Behaviour.ANSWERS);
                var _ = LockFile.of(directory.resolve("snapshot.part.lock"))) {
            assertThat(run("--endpoints=" + server.endpoint(), "snapshot", "save", "--all-keyspaces=" + isOfAll, file))
                    .isEqualTo(1);
        }
        assertThat(err.toString(UTF_8))
                .contains("another command is writing there")
                .hasLineCount(1);
        assertThat(begun).hasContent("begun");
        assertThat(file).doesNotExist();
    }

    @Test
    void theFilesOfAKilledCommandBlockNobodyAndAreRemoved() throws IOException {
        Files.createFile(directory.resolve("snapshot.part"));
        Files.createFile(directory.resolve("snapshot.part.lock"));
        try (var server = FakeServer.that(Behaviour.ANSWERS)) {
            assertThat(run("--endpoints=" + server.endpoint(), "snapshot", "save", directory.resolve("snapshot")))
                    .isZero();
        }
        assertThat(directory.toFile().list()).containsExactly("snapshot");
    }

    @Test
    void aLinkInPlaceOfTheLockIsNotWrittenThrough() throws IOException {
        var other = Files.createFile(directory.resolve("other"));
        Files.createSymbolicLink(directory.resolve("snapshot.part.lock"), other);
        try (var server = FakeServer.that(Behaviour.ANSWERS)) {
            assertThat(run("--endpoints=" + server.endpoint(), "snapshot", "save", directory.resolve("snapshot")))
                    .isEqualTo(1);
        }
        assertThat(err.toString(UTF_8)).contains("snapshot.part.lock belongs to somebody else");
        assertThat(other).isEmptyFile();
    }

    @Test
    void whatNeedsTheServersFilesIsACommandOfKvutl() {
        assertThat(run("snapshot", "restore", "file", "--data-dir=data")).isEqualTo(2);
        assertThat(err)
                .hasToString("kvctl snapshot restore: this needs the server's files: run 'kvutl snapshot restore',"
                        + " which is in the bin directory of the server; see kvctl snapshot restore --help\n");
    }
}
