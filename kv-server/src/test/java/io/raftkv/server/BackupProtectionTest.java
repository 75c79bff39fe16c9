package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.server.backup.TestSnapshots;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Neither {@code snapshot save} nor {@code snapshot prune} costs a backup that may be needed. */
class BackupProtectionTest {
    @TempDir
    Path directory;

    private Path backups;
    private TestServers cluster;

    @BeforeEach
    void start() throws IOException {
        backups = Files.createDirectory(directory.resolve("backups"));
        cluster = new TestServers(directory.resolve("cluster"), 1);
        cluster.start(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void pruneDeletesOnlyItsOwnBackupsAndCountsOnlySoundOnes() throws IOException, KvException {
        age(Files.writeString(backups.resolve("grafana.db"), "SQLite format 3".repeat(100)), 20);
        age(TestSnapshots.save(TestSnapshots.store(10), backups.resolve("etcd.db")), 20);
        for (int day = 6; day >= 2; day--) {
            save("day-" + day + ".db", day);
        }
        byte[] whole = Files.readAllBytes(backups.resolve("day-3.db"));
        age(Files.write(backups.resolve("day-3.db"), Arrays.copyOf(whole, whole.length - 32)), 3);
        whole[whole.length / 2]++;
        age(Files.write(backups.resolve("day-2.db"), whole), 2);
        Files.createFile(backups.resolve("day-1.db"));

        assertThat(kvutl("snapshot prune " + backups + " --keep=2").failed()).contains("3 damaged", "deleted: 1");

        assertThat(left())
                .containsOnly("grafana.db", "etcd.db", "day-5.db", "day-4.db", "day-3.db", "day-2.db", "day-1.db");
        assertThat(kvutl("snapshot status " + backups.resolve("day-3.db")).failed())
                .contains("incomplete");
    }

    @Test
    void pruneKeepsBackupsOfEachClusterAndASnapshotDisplacesNoDirectory() throws IOException {
        save("old-1.backup", 9);
        save("old-2.backup", 8);
        save("old-3.db", 7);
        bootstrapAgain();
        save("new-1.backup", 2);
        save("new-2.backup", 1);

        kvutl("snapshot prune " + backups + " --keep=1").ok();

        assertThat(left()).containsOnly("old-2.backup", "old-3.db", "new-2.backup");
    }

    @Test
    void pruneCountsNoIncompleteDirectoryAndDeletesNoneWithOtherFiles() throws IOException {
        cluster.kvctl(1, "keyspace add events --replicas=1").ok();
        age(Files.createFile(save("1.backup", 5).resolve("notes.db")).getParent(), 5);
        save("2.backup", 4);
        save("3.backup", 3);
        Files.delete(save("4.backup", 2).resolve("events.db"));
        Files.delete(save("5.backup", 1).resolve("catalog.yaml"));

        assertThat(kvutl("snapshot prune " + backups + " --keep=1").failed()).contains("2 damaged");

        assertThat(left()).containsOnly("1.backup", "3.backup", "4.backup", "5.backup");
    }

    @Test
    void pruneKeepsTheLatestDataIfACopyHasChangedTheTimes() throws IOException {
        save("first.db", 1);
        save("second.db", 2);
        save("third.db", 3);

        kvutl("snapshot prune " + backups + " --keep=1").ok();

        assertThat(left()).containsOnly("first.db", "third.db");
    }

    @Test
    void backupReplacesOnlyOneOfTheSameCluster() throws IOException {
        for (String name : List.of("daily.db", "daily.backup", "daily.db", "daily.backup")) {
            save(name, 1);
        }
        String status = kvutl("snapshot status " + backups.resolve("daily.db")).ok();
        bootstrapAgain();

        for (String name : List.of("daily.db", "daily.backup")) {
            assertThat(cluster.kvctl(1, saveCommand(name)).failed()).contains("backup of another cluster");
        }

        assertThat(left()).containsOnly("daily.db", "daily.backup");
        assertThat(kvutl("snapshot status " + backups.resolve("daily.db")).ok()).isEqualTo(status);
    }

    @Test
    void snapshotOfAnUnknownClusterIsRenamedAndNotReplaced() throws IOException, KvException {
        byte[] ofEtcd = Files.readAllBytes(TestSnapshots.save(TestSnapshots.store(10), backups.resolve("daily.db")));

        save("daily.db", 0);
        save("daily.db", 0);

        assertThat(left()).containsOnly("daily.db", "daily.db.earlier");
        assertThat(backups.resolve("daily.db.earlier")).hasBinaryContent(ofEtcd);
    }

    @Test
    void restoreOfOneFileOfABackupSaysWhatItLacks(@TempDir Path restored) {
        cluster.kvctl(1, "keyspace add orders --replicas=1").ok();
        Path backup = restored.resolve("all.backup");
        cluster.kvctl(1, "snapshot save --all-keyspaces " + backup).ok();
        String restore = "snapshot restore " + backup.resolve("default.db") + " --data-dir=" + restored;

        assertThat(TestServers.kvutl(restore + "/first").failed()).contains("lacks the keyspaces orders");
        TestServers.kvutl(restore + "/second --allow-missing-keyspaces").ok();
    }

    @Test
    void snapshotOfAClusterWithKeyspacesFailsUnlessOneIsChosen() {
        cluster.kvctl(1, "keyspace add orders --replicas=1").ok();

        assertThat(cluster.kvctl(1, saveCommand("all.db")).failed()).contains("--all-keyspaces");
        try (var client = new KvClient(KvClientConfig.of(cluster.endpoint(1)).requestTimeout(Duration.ofMinutes(1)))) {
            assertThatThrownBy(() -> client.snapshot(client.endpoints().getFirst(), OutputStream.nullOutputStream()))
                    .hasMessageContaining("would lack the further keyspaces");
        }
        cluster.kvctl(1, "--keyspace=default " + saveCommand("default.db")).ok();
        cluster.kvctl(1, "--keyspace=orders " + saveCommand("orders.db")).ok();
        assertThat(cluster.kvctl(1, "--keyspace=orders " + saveCommand("default.db"))
                        .failed())
                .contains("another cluster or keyspace");

        assertThat(left()).containsOnly("default.db", "orders.db");
    }

    /** The new cluster has the same id, because the flags are the same. */
    private void bootstrapAgain() throws IOException {
        cluster.stop(1);
        DirectoryTree.delete(cluster.data(1));
        cluster.start(1);
    }

    private Path save(String name, int daysAgo) throws IOException {
        cluster.kvctl(1, "put last " + name).ok();
        cluster.kvctl(1, saveCommand(name)).ok();
        return age(backups.resolve(name), daysAgo);
    }

    private String saveCommand(String name) {
        return "snapshot save " + (name.endsWith(".backup") ? "--all-keyspaces " : "") + backups.resolve(name);
    }

    private static Path age(Path path, int days) throws IOException {
        return Files.setLastModifiedTime(path, FileTime.from(Instant.now().minus(Duration.ofDays(days))));
    }

    private String[] left() {
        return backups.toFile().list();
    }
}
