package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n2 returns with an older copy of its disk while n3 lags, so that only n1 has five acknowledged writes. */
@Tag("slow")
class RolledBackDiskIT {
    private static final String EVIDENCE = "has committed entries that the leader lacks";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"default", "events"})
    void memberThatCrashedWithTheWritesKeepsThemAndSaysSo(String keyspace) throws Exception {
        try (var cluster = new TestServers(directory, 3)) {
            cluster.start(1, 2, 3);
            cluster.kvctl(1, "keyspace add events").ok();
            cluster.kvctl(1, "member ok-to-stop --wait=60s n3").ok();
            cluster.stop(3);
            put(cluster, 2, keyspace, "before");
            cluster.copyWhileRunning(2, directory.resolve("old"));
            for (int i = 0; i < 5; i++) {
                put(cluster, 1, keyspace, "acknowledged" + i);
            }
            cluster.copyWhileRunning(1, directory.resolve("crashed"));
            cluster.stop(1, 2);
            replace(cluster.data(2), directory.resolve("old"));
            // A crash loses what the store has not flushed.
            for (String store : List.of("store", "keyspaces/store")) {
                replace(
                        cluster.data(1).resolve(store),
                        directory.resolve("crashed").resolve(store));
            }
            cluster.start(2, 3);
            put(cluster, 2, keyspace, "after");

            assertThatThrownBy(() -> {
                        cluster.startWith(1);
                        cluster.server(1).failure().toCompletableFuture().get(2, TimeUnit.MINUTES);
                    })
                    .hasMessageContaining(EVIDENCE);
            cluster.stop(1, 2, 3);

            assertThatThrownBy(() -> cluster.startWith(1)).hasMessageContaining(EVIDENCE);
            assertThat(kvutl("diagnose --data-dir=" + cluster.data(1)).failed()).contains(EVIDENCE);
            Path kept = Files.move(cluster.data(1), directory.resolve("kept"));
            moveMarkerToFirstKeyspace(kept);
            kvutl("recover " + cluster.data(2) + " " + kept + " --data-dir=" + cluster.data(1))
                    .ok();
            cluster.start(1);
            assertThat(cluster.kvctl(1, "--keyspace=" + keyspace + " get --prefix ack")
                            .ok())
                    .contains("acknowledged0", "acknowledged4");
        }
    }

    private static void put(TestServers cluster, int member, String keyspace, String key) {
        await().untilAsserted(() -> cluster.kvctl(member, "--keyspace=" + keyspace + " put " + key + " value")
                .ok());
    }

    private static void replace(Path data, Path copy) throws IOException {
        DirectoryTree.delete(data);
        Files.move(copy, data);
    }

    /** Any keyspace may be the first to notice the loss. */
    private static void moveMarkerToFirstKeyspace(Path data) throws IOException {
        String name = MarkerFile.LOST_WRITES.name();
        try (var files = Files.walk(data)) {
            for (Path marker : files.filter(file -> file.endsWith(name)).toList()) {
                Files.move(marker, data.resolve("raft").resolve(name), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }
}
