package io.raftkv.server;

import static io.raftkv.server.TestServers.kvutl;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WalDirectoryIT {
    @TempDir
    Path directory;

    private TestServers cluster;
    private Path wal;

    @BeforeEach
    void moveTheLogsOfAMemberThatHasCrashed() throws IOException {
        wal = directory.resolve("wal");
        cluster = new TestServers(directory, 1);
        cluster.start(1);
        cluster.kvctl(1, "keyspace add events --replicas=1").ok();
        cluster.kvctl(1, "put a first").ok();
        cluster.kvctl(1, "--keyspace=events put a second").ok();
        cluster.copyWhileRunning(1, directory.resolve("crashed"));
        cluster.stop(1);
        DirectoryTree.delete(cluster.data(1));
        Files.move(directory.resolve("crashed"), cluster.data(1));
        startAndCheck();
        cluster.kvctl(1, "snapshot save --all-keyspaces " + directory.resolve("backup"))
                .ok();
        cluster.stop(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void missingOrForeignLogIsNeverTakenForAnEmptyOne() throws IOException {
        assertThatThrownBy(() -> start("--wal-dir=" + directory.resolve("typo")))
                .hasMessageContaining("is not in --wal-dir");
        String empty = "--data-dir=" + directory.resolve("empty");
        assertThatThrownBy(() -> start(empty)).hasMessageContaining("is empty; mount its disk");
        assertThatThrownBy(() -> start(empty, "--name=n2")).hasMessageContaining("not a log of n2");
        Path elsewhere = Files.move(wal, directory.resolve("elsewhere"));
        assertThatThrownBy(this::start).hasMessageContaining("which is missing");
        assertThatThrownBy(() -> cluster.startWith(1)).hasMessageContaining("which is missing");

        wal = elsewhere;
        startAndCheck();
    }

    @Test
    void recoveryAndRestoreLeaveTheFormerLogsIntact() throws IOException {
        Path former = Files.move(cluster.data(1), directory.resolve("former"));
        for (String command : List.of("recover " + former, "snapshot restore " + directory.resolve("backup"))) {
            DirectoryTree.delete(cluster.data(1));
            kvutl("--data-dir " + cluster.data(1) + " --wal-dir " + wal + " " + command)
                    .ok();
            startAndCheck();
            cluster.stop(1);
        }
        startAndCheck("--force-new-cluster");

        assertThat(kvutl("diagnose --data-dir=" + former).ok()).contains("is intact", "events");
    }

    @Test
    void interruptedMoveIsFinished() throws IOException {
        Files.move(cluster.data(1).resolve("raft"), cluster.data(1).resolve("raft.link"));
        Path moved = Files.createDirectory(cluster.data(1).resolve("raft.moved"));

        startAndCheck();

        assertThat(moved).doesNotExist();
    }

    @Test
    void memberWhoseLogDiskIsLostIsRebuilt() throws IOException {
        try (var three = new TestServers(directory.resolve("three"), 3)) {
            String flag = "--wal-dir=" + directory.resolve("lost");
            three.start(1, 2);
            three.startWith(3, flag);
            three.kvctl(3, "keyspace add events").ok();
            three.kvctl(3, "put a kept").ok();
            String id = three.server(3).identity().hexMemberId();
            three.stop(3);
            DirectoryTree.delete(directory.resolve("lost"));

            three.startWith(3, flag, "--rebuild-from-peers=" + id);

            assertThat(three.kvctl(3, "get a").ok()).contains("kept");
            await().until(() -> Files.isDirectory(three.data(3).resolve("keyspaces/raft")));
        }
    }

    private void start(String... flags) {
        cluster.startWith(
                1,
                Stream.concat(Stream.of("--wal-dir=" + wal), Stream.of(flags)).toArray(String[]::new));
    }

    private void startAndCheck(String... flags) throws IOException {
        start(flags);
        assertThat(cluster.kvctl(1, "get a").ok()).contains("first");
        assertThat(cluster.kvctl(1, "--keyspace=events get a").ok()).contains("second");
        for (String log : List.of("raft", "keyspaces/raft")) {
            assertThat(cluster.data(1).resolve(log).toRealPath()).startsWith(wal);
        }
    }
}
