package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.server.backup.restore.RevisionFloor;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore with other people's instructions and clients. */
@Tag("slow")
class RestoreHabitsTest {
    @TempDir
    Path directory;

    private TestServers cluster;

    @BeforeEach
    void save() {
        cluster = new TestServers(directory, 1);
        cluster.start(1);
        cluster.kvctl(1, "put a kept").ok();
        cluster.kvctl(1, "snapshot save " + directory.resolve("backup")).ok();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void directoryThatHasNeverRunTakesTheNameAndUrlOfItsServer() throws IOException {
        restore("");

        assertThat(cluster.kvctl(1, "--limit 1 --print-value-only -w simple get a")
                        .ok())
                .isEqualTo("kept\n");
        await().untilAsserted(
                        () -> assertThat(cluster.kvctl(1, "member list").ok()).contains("n1, " + cluster.peerUrl(1)));
        cluster.stop(1);
        assertThatThrownBy(() -> cluster.startWith(1, "--name=default")).hasMessageContaining("not to default");
    }

    @Test
    void raisedRevisionHasAtMostFourteenDigitsForDecades() throws IOException {
        long first = restore(" --raise-revision");

        assertThat(restore(" --raise-revision"))
                .isStrictlyBetween(first, RevisionFloor.at(Instant.parse("2088-01-01T00:00:00Z")));
        assertThat(RevisionFloor.at(Instant.parse("2088-01-01T00:00:00Z")))
                .asString()
                .hasSize(14);
    }

    @Test
    void revisionThatAnEarlierReleaseHasRaisedNeverFalls() throws IOException {
        long microseconds =
                restore(" --mark-compacted --bump-revision=" + Instant.now().getEpochSecond() + "000000");
        Files.delete(directory.resolve("backup"));
        cluster.kvctl(1, "snapshot save " + directory.resolve("backup")).ok();

        assertThat(List.of(microseconds, restore(" --raise-revision"), restore(" --raise-revision")))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    /** Returns the revision. */
    private long restore(String flags) throws IOException {
        cluster.stop(1);
        DirectoryTree.delete(cluster.data(1));
        kvutl("--data-dir " + cluster.data(1) + " snapshot restore " + directory.resolve("backup") + flags)
                .ok();
        cluster.start(1);
        return cluster.server(1).replica().store().state().revision();
    }
}
