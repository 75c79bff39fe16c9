package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Credentials;
import io.raftkv.client.Put;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a whole cluster, and the restore of all of it or of one keyspace. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class ClusterBackupIT {
    private static final String AS_ROOT = "--user=root:p ";

    @TempDir
    Path directory;

    private Path backup;

    @BeforeEach
    void nameTheBackup() {
        backup = directory.resolve("today.backup");
    }

    @Test
    void backupHasEveryKeyspaceAndNeedsOnlyTheRootOfDefault() throws IOException {
        try (var cluster = new TestServers(directory.resolve("former"), 3)) {
            cluster.start(1, 2, 3);
            cluster.kvctl(1, "keyspace add events --rate=5000").ok();
            for (String name : List.of("solo1", "solo2")) { // at least one of them is not on n1
                cluster.kvctl(1, "keyspace add " + name + " --replicas=1").ok();
            }
            for (String name : List.of("events", "solo1", "solo2", "default")) {
                fill(cluster, name, name.equals("default") ? "p" : "other");
            }

            cluster.kvctl(1, "snapshot save --all-keyspaces " + backup).failed();
            cluster.kvctl(1, AS_ROOT + "user add guest:p").ok();
            assertThat(cluster.kvctl(1, "--user=guest:p snapshot save --all-keyspaces " + backup)
                            .failed())
                    .contains("permission denied")
                    .doesNotContain("no answer");
            cluster.kvctl(1, AS_ROOT + "snapshot save --all-keyspaces " + backup)
                    .ok();
            cluster.kvctl(2, AS_ROOT + "snapshot save --all-keyspaces " + backup)
                    .ok();
            assertThat(cluster.kvctl(1, AS_ROOT + "snapshot save " + directory.resolve("one.db"))
                            .failed())
                    .contains("nothing was saved", "--all-keyspaces");
        }
        assertThat(kvutl("snapshot status " + backup).ok()).contains("solo2: current");

        try (var cluster = new TestServers(directory.resolve("restored"), 3)) {
            for (int member = 1; member <= 3; member++) {
                kvutl(restore(cluster, member)).ok();
            }
            cluster.start(1, 2, 3);

            assertFilled(cluster, "default", "default", "p");
            for (String name : List.of("events", "solo1", "solo2")) {
                assertFilled(cluster, name, name, "other");
            }
            await().until(() -> cluster.kvctl(1, AS_ROOT + "keyspace list")
                    .text()
                    .matches("(?s)events, ready, n., n1 n2 n3, default, 5000/s, 3\nsolo1, ready.*"));

            cluster.kvctl(2, AS_ROOT + "keyspace restore --bump-revision=0 copy " + backup.resolve("events.db"))
                    .ok();
            assertFilled(cluster, "copy", "events", "other");
            assertThat(cluster.kvctl(2, AS_ROOT + "keyspace restore events " + backup.resolve("solo1.db"))
                            .failed())
                    .contains("already exists");
            assertThat(cluster.kvctl(
                                    2,
                                    AS_ROOT + "keyspace restore events " + backup.resolve("solo1.db")
                                            + " --replace=events --bump-revision=0")
                            .ok())
                    .contains("replace it");
            await().until(() ->
                    cluster.kvctl(1, AS_ROOT + "keyspace list").text().matches("(?s)copy, ready.*events, ready.*"));
            assertFilled(cluster, "events", "solo1", "other");
            cluster.stop(1, 2, 3);
            cluster.start(1, 3);
            assertFilled(cluster, "copy", "events", "other");
        }
    }

    @Test
    void damagedOrMixedBackupsAreRefusedAndChangeNothing() throws IOException {
        try (var cluster = new TestServers(directory.resolve("former"), 1)) {
            cluster.start(1);
            cluster.kvctl(1, "keyspace add events --replicas=1").ok();
            fill(cluster, "events", "p");
            cluster.kvctl(1, "snapshot save --all-keyspaces " + backup).ok();
            byte[] whole = Files.readAllBytes(backup.resolve("events.db"));
            byte[] changed = whole.clone();
            changed[whole.length / 2]++;

            for (byte[] content : List.of(new byte[0], Arrays.copyOf(whole, whole.length / 2), changed)) {
                Path file = Files.write(directory.resolve("damaged.db"), content);
                assertThat(cluster.kvctl(1, "keyspace restore events " + file + " --replace=events")
                                .failed())
                        .contains("the file ", "digest");
            }
            assertFilled(cluster, "events", "events", "p");
            assertThat(cluster.kvctl(1, "snapshot save --all-keyspaces " + directory)
                            .failed())
                    .contains("is not a backup");
        }
        var cluster = new TestServers(directory.resolve("restored"), 1);
        byte[] saved = Files.readAllBytes(backup.resolve("events.db"));
        Files.write(backup.resolve("events.db"), Arrays.copyOf(saved, saved.length - 32));
        assertThat(kvutl("snapshot status " + backup).failed()).contains("events.db has no SHA-256 digest");
        Files.copy(backup.resolve("default.db"), backup.resolve("events.db"), StandardCopyOption.REPLACE_EXISTING);
        assertThat(kvutl(restore(cluster, 1)).failed())
                .contains("events.db is not the snapshot that catalog.yaml lists");
        Files.delete(backup.resolve("catalog.yaml"));
        assertThat(kvutl(restore(cluster, 1)).failed()).contains("it has no catalog.yaml");
        assertThat(cluster.data(1)).doesNotExist();
    }

    @Test
    void savingUnderTheNameOfALinkKeepsTheBackupThatItPointsTo() throws IOException {
        try (var cluster = new TestServers(directory.resolve("former"), 1)) {
            cluster.start(1);
            cluster.kvctl(1, "snapshot save --all-keyspaces " + backup).ok();
            Path latest = Files.createSymbolicLink(directory.resolve("latest"), backup);

            cluster.kvctl(1, "snapshot save --all-keyspaces " + latest).ok();

            assertThat(kvutl("snapshot status " + backup).ok()).contains("default: current");
            assertThat(kvutl("snapshot status " + latest).ok()).contains("default: current");
        }
    }

    @Test
    void snapshotComesFromAMemberThatIsCurrent() {
        try (var cluster = new TestServers(directory, 3)) {
            cluster.start(1, 2, 3);
            cluster.kvctl(1, "put before 1").ok();
            cluster.stop(1);
            var elsewhere = "http://127.0.0.1:" + FreePorts.pick(1).getFirst();
            cluster.startWith(
                    1,
                    "--listen-peer-urls=" + elsewhere,
                    "--initial-advertise-peer-urls=" + cluster.peerUrl(1),
                    "--election-timeout=50000");
            await().until(() -> cluster.kvctl(2, "put after 2").code() == 0);
            Path file = directory.resolve("backup.db");

            cluster.kvctl(
                            1,
                            "--endpoints=" + cluster.endpoint(1) + "," + cluster.endpoint(2) + " snapshot save " + file)
                    .ok();

            assertThat(kvutl("snapshot status " + file + " -w json").ok()).contains("\"totalKey\":2");
        }
    }

    @Test
    void endpointsOfTwoClustersAreRefusedAlsoIfOneRequiresUsers() {
        try (var one = new TestServers(directory.resolve("one"), 1);
                var other = new TestServers(directory.resolve("other"), 1)) {
            one.start(1);
            other.start(1);
            String both = "--endpoints=" + one.endpoint(1) + "," + other.endpoint(1);

            assertThat(one.kvctl(1, both + " snapshot save " + backup).failed()).contains("belong to two clusters");

            fill(other, "default", "p");
            assertThat(one.kvctl(1, AS_ROOT + both + " snapshot save " + backup).failed())
                    .contains(other.endpoint(1) + " requires users and " + one.endpoint(1) + " does not");
            assertThat(backup).doesNotExist();
        }
    }

    private String restore(TestServers cluster, int member) {
        return "snapshot restore --bump-revision=0 " + backup + " --name=n" + member + " --data-dir="
                + cluster.data(member)
                + " --initial-advertise-peer-urls=" + cluster.peerUrl(member) + " --initial-cluster="
                + cluster.initialCluster();
    }

    private static void fill(TestServers cluster, String keyspace, String password) {
        try (var client = cluster.client(1, keyspace)) {
            client.put("key", "earlier");
            client.put(Put.of("key", keyspace)
                    .lease(client.leases().grant(Duration.ofHours(1)).id()));
            client.auth().addUser(new Credentials("root", password));
            client.auth().grantRole("root", "root");
            client.auth().enable();
        }
    }

    private static void assertFilled(TestServers cluster, String keyspace, String value, String password) {
        String there = "--keyspace=" + keyspace + " --user=root:" + password;
        assertThat(cluster.kvctl(1, there + " get key --print-value-only").ok()).isEqualTo(value + "\n");
        assertThat(cluster.kvctl(1, there + " get key --print-value-only --rev=2")
                        .ok())
                .isEqualTo("earlier\n");
        assertThat(cluster.kvctl(1, there + " lease list").ok()).contains("found 1 lease");
        cluster.kvctl(1, "--keyspace=" + keyspace + " get key").failed();
    }
}
