package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Get;
import io.raftkv.client.HistoryCompactedException;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Watch;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** With default flags, no restore takes a revision back, and a watch that resumes gets an error. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class RevisionAfterRestoreIT {
    private static final List<String> KEYSPACES = List.of("default", "events");

    @TempDir
    Path directory;

    private final Map<String, Long> seen = new HashMap<>();
    private TestServers cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void membersThatAreRestoredSeparatelyAgreeOnAHigherRevisionEachTime() throws IOException {
        Path backup = saveAndWriteMore(3);

        for (int round = 0; round < 2; round++) {
            cluster.stop(1, 2, 3);
            for (int member = 1; member <= 3; member++) {
                DirectoryTree.delete(cluster.data(member));
                kvutl(
                                "snapshot restore %s --name=n%d --initial-advertise-peer-urls=%s --data-dir=%s --initial-cluster=%s"
                                        .formatted(
                                                backup,
                                                member,
                                                cluster.peerUrl(member),
                                                cluster.data(member),
                                                cluster.initialCluster()))
                        .ok();
            }
            cluster.start(1, 2);
            KEYSPACES.forEach(this::assertRaised);
            cluster.start(3); // proposes a later revision, which must have no effect
            cluster.stop(1);
            cluster.start(1);

            for (String keyspace : KEYSPACES) {
                for (int member = 1; member <= 3; member++) {
                    try (var client = cluster.client(member, keyspace)) {
                        assertThat(client.get("lost").header().revision()).isEqualTo(seen.get(keyspace));
                    }
                }
                var hashes = cluster.kvctl(1, "--keyspace=" + keyspace + " endpoint hashkv --cluster")
                        .ok()
                        .lines()
                        .map(line -> line.substring(line.indexOf(',')))
                        .toList();
                assertThat(hashes).hasSize(3).containsOnly(hashes.getFirst());
            }
        }
    }

    @Test
    void singleMemberAndReplacedKeyspaceGetAHigherRevision() throws IOException {
        Path backup = saveAndWriteMore(1);
        cluster.stop(1);
        DirectoryTree.delete(cluster.data(1));

        kvutl("snapshot restore " + backup + " --data-dir=" + cluster.data(1)).ok();
        cluster.start(1);
        KEYSPACES.forEach(this::assertRaised);

        for (String flag : List.of("", " --bump-revision=1")) {
            cluster.kvctl(1, "keyspace restore events " + backup.resolve("events.db") + " --replace=events" + flag)
                    .ok();
            assertRaised("events");
        }
    }

    private Path saveAndWriteMore(int members) {
        cluster = new TestServers(directory, members);
        cluster.start(IntStream.rangeClosed(1, members).toArray());
        cluster.kvctl(1, "keyspace add events --replicas=" + members).ok();
        await().until(() -> cluster.kvctl(1, "keyspace list").text().contains("events, ready"));
        KEYSPACES.forEach(keyspace -> put(keyspace, "saved"));
        Path backup = directory.resolve("daily.backup");
        cluster.kvctl(1, "snapshot save --all-keyspaces " + backup).ok();
        KEYSPACES.forEach(keyspace -> put(keyspace, "lost"));
        return backup;
    }

    private void put(String keyspace, String key) {
        try (var client = cluster.client(1, keyspace)) {
            for (int i = 0; i < 5; i++) {
                seen.put(keyspace, client.put(key, "").header().revision());
            }
        }
    }

    /** The first request is one that needs no leader. */
    private void assertRaised(String keyspace) {
        long before = seen.get(keyspace);
        try (var client = cluster.client(1, keyspace)) {
            var all = client.get(Get.of(KeyRange.all()).consistency(Get.Consistency.SERIALIZABLE));
            assertThat(all.header().revision()).as(keyspace).isGreaterThan(before);
            assertThat(all.count()).as(keyspace).isOne();
            assertThatThrownBy(() -> {
                        try (var watcher = client.watch(Watch.of("lost").from(before + 1))) {
                            watcher.next();
                        }
                    })
                    .isInstanceOf(HistoryCompactedException.class);
        }
        put(keyspace, "lost");
    }
}
