package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.KeyspaceList;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** No procedure takes a majority or a last copy away from a keyspace, and trouble in one is seen and can be fixed. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class LastCopyIT {
    @TempDir
    Path directory;

    private TestServers cluster;

    @BeforeEach
    void startWithOneReplicaOnN3() {
        cluster = new TestServers(directory, 3);
        cluster.start(1, 2, 3);
        cluster.kvctl(1, "keyspace add events").ok();
        if (!cluster.kvctl(1, "keyspace add solo --replicas=1").ok().contains("serves on n3")) {
            cluster.kvctl(1, "keyspace move solo --to=n3").ok();
        }
        awaitList("events, ready");
        for (String keyspace : List.of("events", "solo")) {
            cluster.kvctl(1, "--keyspace=" + keyspace + " put precious data").ok();
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void memberIsRemovedOnlyAfterItWasDrained() {
        assertThat(cluster.kvctl(1, "member ok-to-stop n3").failed())
                .contains("solo: it would have no majority without n3");
        cluster.kvctl(1, "member ok-to-stop n3 --restart --wait=2m").ok();
        cluster.kvctl(1, "member ok-to-stop n2 --wait=2m").ok();
        assertThat(remove(3).failed()).contains("no majority: solo", "keyspace drain");

        cluster.kvctl(1, "keyspace drain n3 --shrink").ok();
        remove(3).ok();
        assertThat(remove(2).failed()).contains("no majority: events");
        cluster.kvctl(1, "keyspace drain n2 --shrink").ok();
        remove(2).ok();

        assertHasData("events", "solo");
    }

    @Test
    void rebuildKeepsALastCopyUntilItIsElsewhere() throws IOException {
        String rebuild = "--rebuild-from-peers=" + cluster.server(3).identity().hexMemberId();
        cluster.stop(3);
        Files.write(cluster.data(3).resolve("raft/vote"), new byte[8192]);
        await().until(() -> cluster.kvctl(1, "member ok-to-stop n2 --restart")
                .text()
                .contains("events: it would have no majority without n2, because these are down or behind: n3"));

        assertThatThrownBy(() -> cluster.startWith(3, rebuild)).hasMessageContaining("keyspaces cannot replace: solo.");
        kvutl("recover " + cluster.data(3) + " --save=" + directory.resolve("saved"))
                .ok();
        cluster.kvctl(1, "keyspace restore solo " + directory.resolve("saved/solo.db") + " --replace=solo")
                .ok();
        cluster.startWith(3, rebuild);

        assertHasData("events", "solo");
    }

    @Test
    void keyspaceWithoutAMajorityIsReportedAndRecovered() throws Exception {
        assertThat(cluster.kvctl(1, "keyspace recover events --confirm=events").failed())
                .contains("has a majority");
        cluster.stop(2, 3);
        DirectoryTree.delete(cluster.data(2).resolve("keyspaces"));
        DirectoryTree.delete(cluster.data(3).resolve("keyspaces"));
        assertThat(kvutl("diagnose --data-dir=" + cluster.data(3)).failed())
                .contains("keyspace solo", "its directory is missing");
        cluster.start(2, 3);
        awaitList("events, no majority, , n1 n2(lost) n3(lost)");
        awaitList("solo, no majority, , n3(lost)");

        assertThat(cluster.kvctl(1, "diagnose --interval=1ms").failed())
                .contains("the keyspace events has lost its majority", "kvctl keyspace recover events");
        await().until(() ->
                cluster.page(1, "/health").matches("200 .*\"keyspaces\":\\{\"events\":\"no majority\".*\\s*"));
        assertThat(cluster.page(1, "/health?keyspaces=all")).startsWith("503");
        assertThat(cluster.kvctl(2, "keyspace recover solo --confirm=solo").failed())
                .contains("no running replica");
        assertThat(cluster.kvctl(2, "keyspace recover events --confirm=events").ok())
                .contains("take the log on n1", "serves on n1, n2, n3");

        assertHasData("events");
    }

    @Test
    void replicaInStorageThatWasMovedAsideIsNotGivenUpInSilence() throws IOException {
        cluster.stop(2, 3);
        DirectoryTree.delete(cluster.data(2).resolve("keyspaces"));
        Files.writeString(cluster.data(3).resolve("keyspaces/store/CURRENT"), "nonsense");
        cluster.start(2, 3);
        awaitList("events, no majority, , n1 n2(lost) n3(lost)");

        assertThat(cluster.kvctl(1, "keyspace status events").text())
                .contains("on n3 is lost, because its data may be in");
        assertThat(cluster.kvctl(1, "keyspace recover events --confirm=events").failed())
                .contains("the replica on n3 cannot run, but may have the latest writes");
        cluster.kvctl(1, "keyspace recover events --confirm=events --give-up-damaged")
                .ok();
        assertHasData("events");

        cluster.stop(3);
        assertThat(kvutl("recover --dry-run " + cluster.data(3)).text())
                .contains("solo: it may be in " + cluster.data(3).resolve("damaged-"));
    }

    @Test
    void adviceForOneDamagedReplicaIsNotToRebuildItsMember() throws IOException {
        cluster.stop(3);
        damageVotes(3);
        cluster.start(3);
        awaitList("solo, no majority, , n3(lost)");

        assertThat(cluster.kvctl(1, "keyspace status solo").text())
                .contains("it cannot start")
                .doesNotContain("Rebuild");
    }

    @Test
    void damagedReplicasAreNamedAndReplacedWhileTheServersRun() throws IOException {
        cluster.stop(2);
        damageVotes(2);
        assertThat(kvutl("diagnose --data-dir=" + cluster.data(2)).failed())
                .contains("the keyspace events in " + cluster.data(2) + " is damaged");
        awaitReplacement(2);

        cluster.stop(1);
        Files.writeString(cluster.data(1).resolve("keyspaces/store/CURRENT"), "nonsense");
        awaitReplacement(1);

        assertHasData("events", "solo");
    }

    @Test
    void fullKeyspaceIsReported() throws Exception {
        cluster.kvctl(1, "keyspace set solo --quota=1B").ok();
        await().until(() -> cluster.kvctl(1, "--keyspace=solo put a b").text().contains("space exceeded"));

        awaitList("solo, full");
        assertThat(cluster.kvctl(1, "diagnose --interval=1ms").failed())
                .contains("the keyspace solo refuses puts because of the alarm NOSPACE");
        assertThat(cluster.page(3, "/health")).contains("\"solo\":\"ALARM NOSPACE\"");
    }

    private void damageVotes(int member) throws IOException {
        try (var replicas = Files.list(cluster.data(member).resolve("keyspaces/raft/replicas"))) {
            for (Path replica : replicas.toList()) {
                Files.write(replica.resolve("vote"), new byte[8192]);
            }
        }
    }

    private void awaitReplacement(int member) {
        try (var client = cluster.client(3, "default")) {
            var former =
                    client.keyspaces().status("events").keyspaces().getFirst().replicas();
            cluster.start(member);
            await().until(() -> {
                var now = client.keyspaces().status("events").keyspaces().getFirst();
                return now.condition() == KeyspaceList.Condition.READY
                        && now.replicas().stream()
                                .anyMatch(each -> former.stream().noneMatch(old -> old.id() == each.id()));
            });
        }
        assertThat(cluster.server(member).failure().toCompletableFuture()).isNotDone();
    }

    private TestServers.Said remove(int member) {
        return cluster.kvctl(
                1, "member remove " + cluster.server(member).identity().hexMemberId());
    }

    private void awaitList(String text) {
        await().until(() -> cluster.kvctl(1, "keyspace list").text().contains(text));
    }

    private void assertHasData(String... keyspaces) {
        for (String keyspace : keyspaces) {
            assertThat(cluster.kvctl(1, "--keyspace=" + keyspace + " get precious --print-value-only")
                            .ok())
                    .isEqualTo("data\n");
        }
    }
}
