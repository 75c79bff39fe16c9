package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Put;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.rocksdb.SharedRocks;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A member whose disk is full reports it, refuses requests that need space, and lets clients free some. Needs root on
 * Linux, to mount a small disk.
 */
@Tag("slow")
class FullDiskTest {

    private static final long MIB = 1 << 20;
    private static final long DISK_BYTES = 160 * MIB;
    private static final int VALUE_BYTES = 1 << 20;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    @TempDir
    Path directory;

    private final SplittableRandom random = new SplittableRandom(1);

    @BeforeEach
    void mountSmallDisk() throws Exception {
        boolean mounted = System.getProperty("user.name").equals("root")
                && run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "raft-kv-test", directory.toString()) == 0;
        assumeTrue(mounted, "a small disk takes root on Linux");
    }

    @AfterEach
    void unmount() throws Exception {
        if (Files.getFileStore(directory).name().equals("raft-kv-test")) {
            assertThat(run("umount", directory.toString())).isZero();
        }
    }

    @Test
    void keyspaceFreesItsSpaceBesideANeighborThatIsLargerThanTheFreeSpace() throws Exception {
        assertThat(run("mount", "-o", "remount,size=" + 4 * DISK_BYTES, directory.toString()))
                .isZero();
        try (var cluster = new TestServers(directory, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "keyspace add small --replicas=1").ok();
            cluster.kvctl(1, "keyspace add large --replicas=1").ok();
            try (var small = cluster.client(1, "small");
                    var large = cluster.client(1, "large")) {
                var value = new byte[VALUE_BYTES];
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 1_000; i++) {
                                random.nextBytes(value);
                                (i % 3 == 0 ? small : large)
                                        .put(Put.of(ByteString.copyFromUtf8("k" + i), ByteString.copyFrom(value)));
                            }
                        })
                        .hasMessageContaining("space exceeded");
                long before = free();

                long revision = small.delete(Delete.of(KeyRange.all())).header().revision();
                cluster.kvctl(1, "--keyspace=small compaction --physical " + revision)
                        .ok();

                assertThat(free()).isGreaterThan(before + 30);
                await().ignoreExceptions().until(() -> large.put("after", "") != null);
            }
        }
    }

    /** Each change of permissions flushes the store. */
    @Test
    void operatorCanLockOutTheUserWhoHasFilledTheDisk() throws Exception {
        try (var cluster = new TestServers(directory, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "user add root:p").ok();
            cluster.kvctl(1, "auth enable").ok();
            try (var client = cluster.client(1, "default")) {
                var value = new byte[VALUE_BYTES];
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 1_000; i++) {
                                random.nextBytes(value);
                                client.put(Put.of(ByteString.copyFromUtf8("k" + i), ByteString.copyFrom(value)));
                            }
                        })
                        .hasMessageContaining("space exceeded");

                for (int i = 0; i < 50; i++) {
                    client.auth().addRole("writer");
                    client.auth().deleteRole("writer");
                }

                assertThat(client.delete(Delete.of(KeyRange.all())).deleted()).isPositive();
                assertThat(cluster.server(1).failure().toCompletableFuture()).isNotDone();
            }
        }
    }

    /** The two followers share the small disk, so they are full at the same time. */
    @ParameterizedTest
    @ValueSource(strings = {"default", "events"})
    void clientsCanMakeRoomWhenOnlyTheLeaderHasAny(String keyspace, @TempDir Path large) throws Exception {
        assertThat(run("mount", "-o", "remount,size=" + 3 * DISK_BYTES, directory.toString()))
                .isZero();
        try (var cluster = new TestServers(directory, 3)) {
            Files.createSymbolicLink(cluster.data(1), large);
            cluster.start(1, 2, 3);
            cluster.kvctl(1, "keyspace add events").ok();
            try (var client = cluster.client(1, keyspace)) {
                client.put("small", "value");
                var filler = directory.resolve("filler");
                Files.write(filler, new byte[(int) ((free() - 40) * MIB)]);
                await().untilAsserted(() ->
                        assertThatThrownBy(() -> client.put("small", "value")).hasMessageContaining("space exceeded"));

                await().ignoreExceptions().until(() -> client.delete(Delete.of(KeyRange.all())) != null);

                Files.delete(filler);
                await().ignoreExceptions().until(() -> client.put("after", "") != null);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "events"})
    void compactionThatCannotFreeItsSpaceSaysThatItHasHappened(String keyspace) throws Exception {
        assertThat(run("mount", "-o", "remount,size=" + 3 * DISK_BYTES, directory.toString()))
                .isZero();
        try (var cluster = new TestServers(directory, 1)) {
            cluster.start(1);
            cluster.kvctl(1, "keyspace add events --replicas=1").ok();
            try (var client = cluster.client(1, keyspace)) {
                var value = new byte[VALUE_BYTES];
                // More than half of the disk, so no copy fits. Puts are refused at times, until the log is shortened.
                for (int i = 0; i < 260; i++) {
                    random.nextBytes(value);
                    var put = Put.of(ByteString.copyFromUtf8("k" + i), ByteString.copyFrom(value));
                    await().pollDelay(Duration.ZERO).ignoreExceptions().until(() -> client.put(put) != null);
                }
                long revision = client.get(Get.of("k0")).header().revision();

                assertThat(cluster.kvctl(1, "--keyspace=" + keyspace + " compaction --physical " + revision)
                                .text())
                        .contains("has happened", "too full", "defrag")
                        .doesNotContain("outcome unknown", "space exceeded");
                assertThatThrownBy(() -> client.compact(revision)).hasMessageContaining("has been compacted");
            }
        }
    }

    @Test
    void mergeLeavesAsMuchSpaceAsItTakesForWritesThatArriveMeanwhile() throws Exception {
        try (var rocks = SharedRocks.open(directory.resolve("store"));
                var store = rocks.store(1)) {
            writeTwelveValuesToSixKeys(store);
            // The merge counts as 12 MiB, and frees 6 of them. No merge may use the last 96 MiB.
            var filler = Files.write(directory.resolve("filler"), new byte[(int) ((free() - 96 - 18) * MIB)]);

            rocks.followFreeSpace();
            store.reclaim(Space.KEYS, new byte[] {9});
            assertThat(store.sizeInBytes()).isGreaterThan(12 * MIB);

            Files.delete(filler);
            rocks.followFreeSpace();
            store.reclaim(Space.KEYS, new byte[] {9});
            assertThat(store.sizeInBytes()).isLessThan(7 * MIB);
        }
    }

    /** After a failure of the shared store, damage to one replica stops the whole server. */
    @Test
    void postponedMergeIsNoFailureOfTheStoreButAFlushThatDoesNotFitIs() throws Exception {
        try (var rocks = SharedRocks.open(directory.resolve("store"));
                var store = rocks.store(1)) {
            writeTwelveValuesToSixKeys(store);
            Files.write(directory.resolve("filler"), new byte[(int) ((free() - 2) * MIB)]);
            rocks.followFreeSpace();

            // RocksDB counts a refusal only after it has answered, but before it considers the next merge.
            store.reclaim(Space.KEYS, new byte[] {9});
            store.reclaim(Space.KEYS, new byte[] {9});
            assertThat(rocks.hasFailed()).isFalse();

            assertThatThrownBy(() -> writeTwelveValuesToSixKeys(store)).hasMessageContaining("No space left");
            assertThat(rocks.hasFailed()).isTrue();
            assertThatThrownBy(rocks::close).isInstanceOf(StorageException.class);
        }
    }

    /** Leaves two files of 6 MiB each. */
    private void writeTwelveValuesToSixKeys(OrderedStore store) {
        var value = new byte[VALUE_BYTES];
        for (int file = 0; file < 2; file++) {
            try (var transaction = store.begin()) {
                for (byte key = 0; key < 6; key++) {
                    random.nextBytes(value);
                    transaction.put(Space.KEYS, new byte[] {key}, value);
                }
                transaction.commit();
            }
            store.flush();
        }
    }

    @Test
    void snapshotOfAKeyspaceThatDoesNotFitIsPostponed() throws Exception {
        try (var rocks = SharedRocks.open(directory.resolve("store"));
                var store = rocks.store(1)) {
            var value = new byte[VALUE_BYTES];
            for (byte key = 0; key < 50; key++) {
                random.nextBytes(value);
                try (var transaction = store.begin()) {
                    transaction.put(Space.KEYS, new byte[] {key}, value);
                    transaction.commit();
                }
            }
            store.flush();
            long before = free();
            assertThatThrownBy(() -> store.snapshot(1, view -> 1)).isInstanceOf(StorageException.NoSpace.class);
            assertThat(free()).isGreaterThanOrEqualTo(before - 1);

            assertThat(run("mount", "-o", "remount,size=" + 2 * DISK_BYTES, directory.toString()))
                    .isZero();
            try (var snapshot = store.snapshot(1, view -> 1)) {
                assertThat(snapshot.manifest().totalBytes()).isGreaterThan(50 * MIB);
            }
        }
    }

    @Test
    void keyspacesReceiveOnlyTheSnapshotsThatTheyCanAllInstall() throws Exception {
        var manifest = new SnapshotManifest(1, 1, List.of(new SnapshotFile("contents-1.gz", 30 * MIB)));
        try (var rocks = SharedRocks.open(directory.resolve("store"));
                var first = rocks.store(1);
                var second = rocks.store(2)) {
            try (var receiver = first.receive(manifest)) {
                assertThat(receiver.offset()).isZero();
                assertThatThrownBy(() -> second.receive(manifest))
                        .isInstanceOf(StorageException.NoSpace.class)
                        .hasMessageContainingAll("needs 98 MiB", "other keyspaces need 90 MiB");
            }
            try (var receiver = second.receive(manifest)) {
                receiver.write(ByteBuffer.allocate(VALUE_BYTES));
                Files.write(directory.resolve("other"), new byte[70 * VALUE_BYTES]);
                assertThatThrownBy(() -> receiver.write(ByteBuffer.allocate(1)))
                        .isInstanceOf(StorageException.NoSpace.class);
            }
        }
    }

    /** With {@code --wal-dir}, because the log's own disk then says nothing about the store's. */
    @Test
    void commandsOfTheRunbookMakeRoom(@TempDir Path large) throws Exception {
        var commands = Files.readAllLines(Path.of("docs/disk-full.md")).stream()
                .filter(line -> line.startsWith("$ kvctl "))
                .map(line -> line.replaceAll("^\\$ kvctl | \\| grep .*", ""))
                .toList();
        assertThat(run("mount", "-o", "remount,size=" + 2 * DISK_BYTES, directory.toString()))
                .isZero();
        try (var cluster = new TestServers(directory, 1);
                var client = cluster.client(1, "default")) {
            cluster.startWith(1, "--wal-dir=" + large);
            var value = new byte[VALUE_BYTES];
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            random.nextBytes(value);
                            client.put(Put.of(ByteString.copyFromUtf8("logs/" + i), ByteString.copyFrom(value)));
                        }
                    })
                    .hasMessageContaining("space exceeded");

            String output = "";
            for (String command : commands) {
                String revision = output.replaceAll("(?s).*\"revision\":(\\d+).*", "$1");
                output = cluster.kvctl(1, command.replace("48211", revision)).ok();
            }

            await().ignoreExceptions().until(() -> client.put("after", "") != null);
            assertThat(free()).isGreaterThan(DISK_BYTES / MIB);
        }
    }

    @Test
    void memberWhoseDiskIsFullOfDataLivesUntilClientsHaveMadeRoom() throws Exception {
        var place = TestServers.place("n1");
        ManagedChannel channel = ManagedChannelBuilder.forAddress(
                        place.clientUrl().host(), place.clientUrl().port())
                .usePlaintext()
                .build();
        try (var servers = new TestServers(directory)) {
            var server = servers.start(place, ClusterStart.NEW, List.of(place));
            var client = KVGrpc.newBlockingStub(channel).withWaitForReady();
            List<String> keys = new ArrayList<>();
            Status refusal = fill(client, keys);
            assertThat(refusal.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(refusal.getDescription()).isEqualTo("etcdserver: mvcc: database space exceeded");
            assertThat(health(place)).contains("\"health\":\"false\"", "NOSPACE", "MiB left");
            var status = MaintenanceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
            assertThat(status.getErrorsList()).singleElement().asString().contains("NOSPACE", "MiB left");

            var deleted = client.deleteRange(
                    DeleteRangeRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).build());
            assertThat(deleted.getDeleted()).isEqualTo(keys.size());
            long before = free();
            var compaction = CompactionRequest.newBuilder()
                    .setRevision(deleted.getHeader().getRevision())
                    .setPhysical(true)
                    .build();
            long least = leastFreeDuring(() -> client.compact(compaction));
            assertThat(least).as("MiB left for the log during compact").isGreaterThan(before / 2);
            assertThat(free() - before).as("MiB made free by compact").isGreaterThan(30);

            await().untilAsserted(() -> assertThat(health(place)).contains("\"health\":\"true\""));
            put(client, "after");
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        } finally {
            channel.shutdownNow();
        }
    }

    /** Puts until the disk stays full even after the server has shortened its log. Returns the refusal. */
    private Status fill(KVGrpc.KVBlockingStub client, List<String> keys) {
        while (true) {
            String key = "k" + keys.size();
            try {
                await().pollDelay(Duration.ZERO)
                        .atMost(Duration.ofSeconds(3))
                        .ignoreExceptions()
                        .until(() -> put(client, key));
                keys.add(key);
            } catch (ConditionTimeoutException full) {
                try {
                    put(client, key);
                    keys.add(key);
                } catch (StatusRuntimeException refused) {
                    return refused.getStatus();
                }
            }
        }
    }

    /** Puts a value that cannot be compressed. */
    private boolean put(KVGrpc.KVBlockingStub client, String key) {
        var value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        client.put(PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(value))
                .build());
        return true;
    }

    private long free() throws Exception {
        return Files.getFileStore(directory).getUsableSpace() / MIB;
    }

    private long leastFreeDuring(Runnable action) throws Exception {
        var running = CompletableFuture.runAsync(action);
        long least = free();
        while (!running.isDone()) {
            least = Math.min(least, free());
        }
        running.get();
        return least;
    }

    private static String health(TestServers.Place place) throws Exception {
        try (var http = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create(place.clientUrl() + "/health"));
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
