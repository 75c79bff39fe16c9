package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Credentials;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The ways back after a power cut that one of three disks has survived. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class LostMajorityIT {
    private static final List<String> KEYSPACES = List.of("default", "events");
    private static final String JOIN = "--initial-cluster-state=join";
    private static final String LACKS_ELSEWHERE = "can be started, but lacks the keyspaces elsewhere;";
    private static final int WRITES = 20;

    @TempDir
    static Path images;

    private static long formerCluster;

    @TempDir
    Path directory;

    private TestServers cluster;

    @BeforeAll
    static void writeAndCutThePower() throws IOException {
        try (var former = new TestServers(images.resolve("former"), 3)) {
            former.start(1, 2, 3);
            formerCluster = former.server(1).identity().clusterId();
            former.kvctl(1, "keyspace add events --quota=1GiB").ok();
            if (former.kvctl(1, "keyspace add elsewhere --replicas=1").ok().contains("serves on n1")) {
                former.kvctl(1, "keyspace move elsewhere --to=n2").ok();
            }
            await().until(() -> former.kvctl(1, "keyspace list").text().contains("events, ready"));
            for (String keyspace : KEYSPACES) {
                try (var client = former.client(1, keyspace)) {
                    IntStream.range(0, WRITES).forEach(i -> client.put("k" + i, keyspace));
                    if (keyspace.equals("events")) {
                        client.auth().addUser(new Credentials("root", "p"));
                        client.auth().grantRole("root", "root");
                        client.auth().enable();
                    }
                }
            }
            await().ignoreExceptions().until(() -> {
                DirectoryTree.delete(images.resolve("n1"));
                var before = contentOf(former.data(1));
                former.copyWhileRunning(1, images.resolve("n1"));
                return before.equals(contentOf(former.data(1)));
            });
        }
    }

    @BeforeEach
    void prepare() {
        cluster = new TestServers(directory, 3);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void recoverKeepsAllWritesAndNeverChangesTheSurvivor() throws IOException {
        var before = contentOf(images.resolve("n1"));
        String recover = "recover " + images.resolve("n1") + " --name=n1 --initial-advertise-peer-urls="
                + cluster.peerUrl(1) + " --data-dir=" + cluster.data(1);

        assertThat(kvutl(recover + " --dry-run").failed())
                .containsPattern(
                        "events: from .*n1, up to entry \\d+ of term \\d+; \\d+ entries were not known to be committed")
                .contains("elsewhere: NOT RECOVERED");
        assertThat(cluster.data(1)).doesNotExist();
        assertThat(kvutl(recover).failed()).contains(LACKS_ELSEWHERE);
        cluster.start(1);

        assertRecovered();
        assertThat(contentOf(images.resolve("n1"))).isEqualTo(before);
        assertThat(kvutl("recover " + cluster.data(1) + " --dry-run").failed()).contains("a running server uses it");
    }

    @Test
    void recoverReadsALogWhoseVoteOrStoreIsDamaged() throws IOException {
        copySurvivor(directory.resolve("damaged"));
        Files.write(directory.resolve("damaged/raft/vote"), new byte[8192]);
        Files.writeString(directory.resolve("damaged/keyspaces/store/CURRENT"), "nonsense");

        assertThat(kvutl("recover " + directory.resolve("damaged") + " --name=n1 --initial-advertise-peer-urls="
                                + cluster.peerUrl(1) + " --data-dir=" + cluster.data(1))
                        .failed())
                .contains(LACKS_ELSEWHERE, "default: WARNING", "events: WARNING");
        cluster.start(1);

        assertRecovered();
    }

    @Test
    void entriesInTheJournalSurviveADamagedVoteAndAStart() throws IOException {
        copySurvivor(cluster.data(1));
        try (var replicas = Files.list(cluster.data(1).resolve("keyspaces/raft/replicas"))) {
            for (Path replica : replicas.toList()) {
                Files.write(replica.resolve("vote"), new byte[8192]);
            }
        }
        cluster.start(1);
        cluster.stop(1);

        cluster.startWith(1, "--force-new-cluster");

        assertRecovered();
    }

    @Test
    void forceNewClusterActsOnce() throws IOException {
        copySurvivor(cluster.data(1));
        cluster.startWith(1, "--force-new-cluster");
        assertRecovered();
        long forced = cluster.server(1).identity().clusterId();
        cluster.kvctl(1, "member add n2 --peer-urls=" + cluster.peerUrl(2)).ok();
        cluster.startWith(2, "--force-new-cluster", "--initial-cluster-state=existing");
        await().until(() -> cluster.kvctl(1, "keyspace list").text().contains("n1 n2,"));
        cluster.stop(1, 2);

        cluster.startWith(1, "--force-new-cluster");
        cluster.startWith(2, "--force-new-cluster");

        assertRecovered();
        assertThat(List.of(cluster.server(1), cluster.server(2)))
                .allMatch(server -> server.identity().clusterId() == forced);
    }

    @Test
    void forceIsRefusedWhileAnotherMemberWithDataRuns() {
        cluster.start(1, 2, 3);
        List.of(1, 2, 3)
                .forEach(member -> cluster.kvctl(member, "put shared yes").ok());
        cluster.stop(1);
        await().untilAsserted(() -> cluster.kvctl(2, "put missed yes").ok());
        cluster.stop(3);

        assertThatThrownBy(() -> cluster.startWith(1, "--force-new-cluster"))
                .hasMessageContainingAll(cluster.peerUrl(2).replace("http://", ""), "has not lost its majority");

        cluster.start(1);
        await().untilAsserted(
                        () -> assertThat(cluster.kvctl(1, "get missed").ok()).contains("yes"));
    }

    @Test
    void linksToAnotherDiskAndAForgottenRebuildFlagDoNotDisturbAForce() throws IOException {
        copySurvivor(cluster.data(1));
        var links = List.of(cluster.data(1).resolve("raft"), cluster.data(1).resolve("keyspaces/raft"));
        for (Path link : links) {
            Files.createSymbolicLink(link, Files.move(link, directory.resolve("disk-" + links.indexOf(link))));
        }
        String rebuild =
                "--rebuild-from-peers=" + StoredIdentity.of(cluster.data(1)).hexMemberId();

        cluster.startWith(1, "--force-new-cluster", rebuild);

        assertRecovered();
        assertThat(links).allMatch(Files::isSymbolicLink);
        try (var former = Files.newDirectoryStream(cluster.data(1), "before-recovery-*")) {
            assertThat(kvutl("recover --dry-run " + former.iterator().next()).failed())
                    .contains("events: from")
                    .doesNotContain("damaged");
        }
    }

    @Test
    void serversWithTlsKeepOneConfigurationFromInitThroughARecovery() throws IOException {
        cluster.withPeerTls();
        String config = "--config-file="
                + Files.writeString(
                        directory.resolve("n1.yaml"),
                        "name: n1\ndata-dir: %s\nlisten-peer-urls: %s\npeer-auto-tls: true\n"
                                .formatted(cluster.data(1), cluster.peerUrl(1)));
        var starts = IntStream.of(1, 2, 3)
                .mapToObj(member -> CompletableFuture.runAsync(
                        () -> cluster.startWith(member, JOIN),
                        task -> Thread.ofPlatform().daemon().start(task)))
                .toList();
        await().ignoreExceptions().until(() -> cluster.page(1, "/readyz").contains("run 'kvutl init' once"));
        assertThat(kvutl("init " + config).ok()).contains("is running");
        starts.forEach(CompletableFuture::join);
        assertThat(kvutl("init " + config).ok()).contains("exists already");
        cluster.kvctl(2, "put first yes").ok();
        cluster.kvctl(1, "put kept yes").ok();
        String former = cluster.server(1).identity().hexClusterId();
        cluster.stop(1, 3);
        String recover = "recover " + Files.move(cluster.data(1), directory.resolve("survivor")) + " " + config;

        assertThat(kvutl(recover + " --dry-run").ok()).contains("WARNING", "has not lost its majority");
        assertThat(kvutl(recover).failed()).contains("has not lost its majority", "--abandon-cluster=" + former);
        assertThat(kvutl(recover + " --abandon-cluster=" + former).ok()).contains("are left out");
        assertThatThrownBy(() -> cluster.startWith(1, JOIN)).hasMessageContaining("belongs to cluster " + former);

        cluster.stop(2);
        DirectoryTree.delete(cluster.data(2));
        cluster.startWith(1, JOIN);
        cluster.startWith(2, JOIN, "--rebuild-from-peers=f00d");
        await().untilAsserted(
                        () -> assertThat(cluster.kvctl(2, "get kept").ok()).contains("yes"));
    }

    @Test
    void backupOfARecoveryRaisesTheRevisionAlikeOnAllMembers() {
        Path backup = directory.resolve("recovered");
        assertThat(kvutl("recover " + images.resolve("n1") + " --save=" + backup)
                        .failed())
                .contains("no sound data of the keyspaces elsewhere");
        assertThat(kvutl("snapshot restore " + backup + " --data-dir=" + backup + ".data")
                        .failed())
                .contains(LACKS_ELSEWHERE);
        for (int member = 1; member <= 3; member++) {
            kvutl(
                            "snapshot restore %s --name=n%d --initial-advertise-peer-urls=%s --data-dir=%s --initial-cluster=%s --allow-missing-keyspaces"
                                    .formatted(
                                            backup,
                                            member,
                                            cluster.peerUrl(member),
                                            cluster.data(member),
                                            cluster.initialCluster()))
                    .ok();
        }

        cluster.start(1, 2, 3);

        assertRecovered();
        cluster.kvctl(1, "keyspace restore copy --raise-revision " + backup.resolve("default.db"))
                .ok();
        assertThat(cluster.kvctl(1, "--keyspace=copy get k1 --rev=2000000000").failed())
                .contains("compacted");
    }

    @Test
    void interruptedStepCanBeRepeatedButNeverReplacesDataThatWasMovedBack() throws IOException {
        copySurvivor(cluster.data(1));
        Files.createFile(cluster.data(1).resolve("INCOMPLETE"));
        String recover = "recover %s --name=n1 --initial-advertise-peer-urls=%s --data-dir=%s"
                .formatted(images.resolve("n1"), cluster.peerUrl(1), cluster.data(1));
        assertThat(kvutl(recover).failed()).contains("is not empty");

        Files.delete(cluster.data(1).resolve("member"));
        assertThat(kvutl(recover).failed()).contains(LACKS_ELSEWHERE);

        cluster.start(1);
        assertRecovered();
    }

    @Test
    void forgottenForceFlagDoesNotSplitARestoredCluster() {
        String members = "n1=%s,n2=%s,n3=%s".formatted(cluster.peerUrl(1), cluster.peerUrl(2), cluster.peerUrl(3));
        for (int member = 1; member <= 2; member++) {
            kvutl("recover %s --name=n%d --initial-advertise-peer-urls=%s --data-dir=%s --initial-cluster=%s"
                            .formatted(
                                    images.resolve("n1"),
                                    member,
                                    cluster.peerUrl(member),
                                    cluster.data(member),
                                    members))
                    .failed();
        }
        var first = CompletableFuture.runAsync(
                () -> cluster.startWith(1, "--force-new-cluster"),
                task -> Thread.ofPlatform().daemon().start(task));
        cluster.start(2);
        first.join();

        assertThat(cluster.server(1).identity().clusterId())
                .isEqualTo(cluster.server(2).identity().clusterId());
    }

    @Test
    void directoryOfAnInterruptedRecoveryIsRefused() throws IOException {
        Files.createDirectories(cluster.data(1).resolve("recovering/backup"));

        for (String flag :
                List.of("--force-new-cluster=false", "--force-new-cluster", "--initial-cluster-state=auto")) {
            assertThatThrownBy(() -> cluster.startWith(1, flag)).hasMessageContaining("is incomplete");
        }
    }

    @Test
    void memberWithoutALeaderSavesItsWholeLogAndSaysThatItMayBeStale() throws IOException {
        copySurvivor(cluster.data(1));
        DirectoryTree.delete(cluster.data(1).resolve("store")); // as if it had never been flushed
        cluster.startWith(1, "--election-timeout=500");
        Path file = Files.writeString(directory.resolve("last.db"), "an earlier backup");

        Path ofAnother = Files.writeString(directory.resolve("last.db.incomplete"), "of another member");

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(cluster.kvctl(1, "--command-timeout=5s snapshot save " + file)
                            .failed())
                    .contains("may be stale, and is kept as " + file + ".incomplete-2:");
        }
        assertThat(file).hasContent("an earlier backup");
        assertThat(ofAnother).hasContent("of another member");
        assertThat(kvutl("snapshot status " + file + ".incomplete-2 -w json").ok())
                .contains("\"totalKey\":" + WRITES);
        try (var client = new KvClient(KvClientConfig.of(cluster.endpoint(1)).requestTimeout(Duration.ofMinutes(1)))) {
            assertThatThrownBy(() -> client.snapshot(client.endpoints().getFirst(), OutputStream.nullOutputStream()))
                    .hasMessageContaining("no majority confirms");
        }
        await().until(() ->
                cluster.kvctl(1, "--command-timeout=1s keyspace list").failed().contains("This is the local state"));
        await().until(() -> cluster.kvctl(
                        1, "--command-timeout=1s snapshot save --all-keyspaces " + directory.resolve("b"))
                .failed()
                .contains("stale or incomplete"));
        assertThat(directory.resolve("b")).doesNotExist();
    }

    private void assertRecovered() {
        assertThat(cluster.server(1).identity().clusterId()).isNotEqualTo(formerCluster);
        for (String keyspace : KEYSPACES) {
            try (var client = cluster.client(1, keyspace)) {
                assertThat(client.get(Get.of(KeyRange.prefix("k"))).count())
                        .as(keyspace)
                        .isEqualTo(WRITES);
                assertThatThrownBy(() -> client.get(Get.of("k1").atRevision(1_000_000)))
                        .as("a revision that only the lost members had")
                        .hasMessageContaining("compacted");
            }
        }
        assertThat(cluster.kvctl(1, "--keyspace=events get k1").failed()).contains("user name is empty");
        assertThat(cluster.kvctl(1, "keyspace list").ok()).contains("1.1 GB").doesNotContain("elsewhere");
    }

    private static void copySurvivor(Path target) throws IOException {
        new TestServers(images, 1).copyWhileRunning(1, target);
    }

    private static Map<Path, String> contentOf(Path directory) throws IOException {
        var content = new TreeMap<Path, String>();
        try (var files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                content.put(
                        file,
                        Files.getLastModifiedTime(file) + " "
                                + (Files.isDirectory(file) ? 0 : Arrays.hashCode(Files.readAllBytes(file))));
            }
        }
        return content;
    }
}
