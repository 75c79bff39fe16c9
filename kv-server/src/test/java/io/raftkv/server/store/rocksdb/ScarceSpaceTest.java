package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.SmallDisk;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.CompactionOptions;
import org.rocksdb.RocksDBException;

/** Stores on a disk with little free space. Sizes are in MiB. */
@Tag("slow")
class ScarceSpaceTest {
    private static final int MIB = 1 << 20;
    private static final long PLENTY = 2_500;

    @TempDir
    Path directory;

    @AutoClose
    SmallDisk disk;

    private final Random random = new Random(1);

    @BeforeEach
    void mount() {
        disk = SmallDisk.mount(directory, 160);
    }

    /** The few tombstones of the first rows overlap all files. */
    @ParameterizedTest
    @CsvSource({
        "2500, 1000000, 100, false",
        "2500, 1000, 100000, false",
        "2500, 1000, 2, false",
        "2500, 10000, 3, true",
        "900, 1000, 2, false",
        "900, 100000, 10, false",
        "900, 1000, 50, true"
    })
    void freeingSpaceNeedsLittleMoreThanOneFileHoweverMuchStays(
            long size, int valueBytes, int every, boolean isShared) {
        disk.resize(size);
        long keys = 300L * MIB / valueBytes;
        try (var rocks = isShared ? SharedRocks.open(directory) : null;
                var store = rocks == null ? RocksStore.open(directory) : rocks.store(1)) {
            Runnable follow = rocks == null ? ((RocksStore) store)::followFreeSpace : rocks::followFreeSpace;
            write(store, keys, valueBytes, follow);
            delete(store, keys, key -> key % every == 0);
            disk.leave(300); // RocksDB may be merging
            follow.run();
            disk.leave(48);

            long least = disk.leastFreeDuring(() -> assertThat(store.reclaim()).isTrue());

            assertThat(least).as("the room for deletions").isGreaterThan(17);
            long live = keys - Math.ceilDiv(keys, every);
            assertThat(disk.used()).isLessThanOrEqualTo(live * (valueBytes + 32) / MIB + 3);
            assertThat(keysOf(store))
                    .isEqualTo(LongStream.range(0, keys)
                            .filter(key -> key % every != 0)
                            .boxed()
                            .toList());
        }
    }

    @Test
    void filesWithoutLiveDataAreFreedEvenIfNoneOfThemWouldFitAgain() {
        disk.resize(PLENTY);
        try (var store = RocksStore.open(directory)) {
            write(store, 90, MIB, () -> {});
            delete(store, 90, key -> true);
            disk.leave(300);
            store.followFreeSpace();
            disk.leave(12);

            assertThat(store.reclaim()).isTrue();

            assertThat(disk.used()).isLessThan(3);
        }
    }

    @Test
    void mergeLeavesTheReserveAloneWhileASnapshotKeepsTheReplacedFiles() {
        disk.resize(900);
        try (var store = RocksStore.open(directory)) {
            write(store, 1_000, 100_000, store::followFreeSpace);
            delete(store, 1_000, key -> key % 4 == 0);
            try (var snapshot = store.snapshot(1, view -> 1)) {
                disk.leave(60);

                assertThat(store.reclaim()).isFalse();

                assertThat(disk.free()).isGreaterThan(55);
                assertThat(snapshot.manifest().totalBytes()).isGreaterThan(90 * MIB);
            }
            assertThat(store.reclaim()).isTrue();
            assertThat(disk.free()).isGreaterThan(80);
        }
    }

    /** The keys look deleted, but a step without their tombstones would copy them. */
    @Test
    void stepThatLacksTheTombstonesOfItsKeysIsNotTakenForSmall() throws RocksDBException {
        disk.resize(900);
        try (var store = RocksStore.open(directory);
                var options = new CompactionOptions()) {
            var database = store.live();
            for (int level : new int[] {6, 1}) {
                put(store, LongStream.range(0, 20).boxed().toList(), MIB);
                store.flush();
                var keys = database.family(Space.KEYS);
                var flushed = database.db()
                        .getColumnFamilyMetaData(keys)
                        .levels()
                        .getFirst()
                        .files();
                database.db()
                        .compactFiles(options, keys, List.of(flushed.getFirst().fileName()), level, 0, null);
            }
            delete(store, 20, key -> true);
            disk.leave(12);

            var _ = store.reclaim();

            assertThat(database.refusesWrites()).isFalse();
            assertThat(keysOf(store)).isEmpty();
        }
    }

    @Test
    void mergeThatRocksDbHasBegunGoesOnInStepsWhenSpaceBecomesScarce() {
        disk.resize(PLENTY);
        try (var store = RocksStore.open(directory)) {
            write(store, 200_000, 1_000, () -> {});
            delete(store, 200_000, key -> key % 2 == 0);
            var reclaimed = CompletableFuture.supplyAsync(store::reclaim);
            await().pollInterval(Duration.ofMillis(1))
                    .until(() -> reclaimed.isDone() || store.live().sum("rocksdb.num-running-compactions") > 0);

            disk.leave(900);
            store.followFreeSpace();

            assertThat(reclaimed.join()).isTrue();
            assertThat(disk.used()).isLessThan(105);
            assertThat(store.live().refusesWrites()).isFalse();

            disk.resize(PLENTY);
            store.followFreeSpace();
            assertThat(store.spareBytes()).isEqualTo(Long.MAX_VALUE);
        }
    }

    /** An offline command has no thread that follows the free space. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void flushNeverWaitsForAMerge(boolean isFullAtTheStart) {
        disk.resize(isFullAtTheStart ? 30 : PLENTY);
        try (var store = RocksStore.open(directory)) {
            disk.leave(30);
            for (int i = 0; i < 100; i++) {
                write(store, 1, 10, () -> {});
            }
            assertThat(store.live().db().getLiveFilesMetaData()).hasSize(100);

            store.followFreeSpace();

            assertThat(store.live().db().getLiveFilesMetaData()).hasSize(1);
        }
    }

    @Test
    void mergesThatNobodyHasAskedForLeaveTheSpaceForPuts() {
        disk.resize(900);
        try (var store = RocksStore.open(directory)) {
            write(store, 100_000, 1_000, () -> {});
            disk.leave(100);

            assertThat(disk.leastFreeDuring(store::followFreeSpace)).isGreaterThan(66);
        }
    }

    @Test
    void logLeavesRoomForWriteBuffersAndForRewritingTheLargestFile() throws IOException {
        disk.resize(PLENTY);
        var log = NioDisk.open(directory.resolve("raft"));
        try (var store = RocksStore.open(directory.resolve("store"))) {
            put(store, LongStream.range(0, 40).boxed().toList(), MIB);
            store.flush();
            disk.leave(200);
            put(store, List.of(1L, 2L, 3L), MIB);

            assertThat(log.claimedBytes() / MIB).isEqualTo(40 - 16 + 3);
        }
        assertThat(log.claimedBytes()).isZero();
    }

    /** After a failure of the shared store, damage to one replica stops the whole server. */
    @Test
    void mergeThatDoesNotFitIsNoFailureOfTheStoreButAFlushIs() {
        try (var rocks = SharedRocks.open(directory);
                var store = rocks.store(1)) {
            for (int file = 0; file < 4; file++) {
                write(store, 6, MIB, () -> {});
            }
            disk.leave(2);

            rocks.followFreeSpace();
            assertThat(rocks.hasFailed()).isFalse();

            assertThatThrownBy(() -> write(store, 6, MIB, () -> {})).hasMessageContaining("No space left");
            assertThat(rocks.hasFailed()).isTrue();
            assertThatThrownBy(rocks::close).isInstanceOf(StorageException.class);
        }
    }

    @Test
    void snapshotOfAKeyspaceThatDoesNotFitIsPostponed() {
        try (var rocks = SharedRocks.open(directory);
                var store = rocks.store(1)) {
            write(store, 50, MIB, () -> {});
            long before = disk.free();
            assertThatThrownBy(() -> store.snapshot(1, view -> 1)).isInstanceOf(StorageException.NoSpace.class);
            assertThat(disk.free()).isGreaterThanOrEqualTo(before - 1);

            disk.resize(320);
            try (var snapshot = store.snapshot(1, view -> 1)) {
                assertThat(snapshot.manifest().totalBytes()).isGreaterThan(50 * MIB);
            }
        }
    }

    @Test
    void storesReceiveOnlyTheSnapshotsThatTheyCanAllInstall() {
        var manifest = new SnapshotManifest(1, 1, List.of(new SnapshotFile("contents-1.gz", 30 * MIB)));
        var ofFirst = new SnapshotManifest(1, 1, List.of(new SnapshotFile("000001.sst", 70 * MIB)));
        try (var first = RocksStore.open(directory.resolve("first"));
                var rocks = SharedRocks.open(directory.resolve("store"));
                var second = rocks.store(1);
                var third = rocks.store(2)) {
            try (var receiver = second.receive(manifest)) {
                assertThat(receiver.offset()).isZero();
                assertThatThrownBy(() -> third.receive(manifest))
                        .isInstanceOf(StorageException.NoSpace.class)
                        .hasMessageContainingAll("needs 98 MiB", "other writes need 90 MiB");
                assertThatThrownBy(() -> first.receive(ofFirst)).isInstanceOf(StorageException.NoSpace.class);
            }
            try (var receiver = third.receive(manifest)) {
                receiver.write(ByteBuffer.allocate(MIB));
                disk.leave(88);
                assertThatThrownBy(() -> receiver.write(ByteBuffer.allocate(1)))
                        .isInstanceOf(StorageException.NoSpace.class);
            }
        }
    }

    /** Writes the keys below a number in random order, and flushes. */
    private void write(OrderedStore store, long keys, int valueBytes, Runnable afterEachMib) {
        var order = new ArrayList<>(LongStream.range(0, keys).boxed().toList());
        Collections.shuffle(order, random);
        int perMib = Math.max(1, MIB / valueBytes);
        for (int from = 0; from < keys; from += perMib) {
            put(store, order.subList(from, Math.min(order.size(), from + perMib)), valueBytes);
            afterEachMib.run();
        }
        store.flush();
    }

    private void put(OrderedStore store, List<Long> keys, int valueBytes) {
        try (var transaction = store.begin()) {
            for (long key : keys) {
                var value = new byte[valueBytes];
                random.nextBytes(value);
                transaction.put(Space.KEYS, BigEndian.of(key), value);
            }
            transaction.commit();
        }
    }

    private static void delete(OrderedStore store, long keys, LongPredicate isDeleted) {
        try (var transaction = store.begin()) {
            LongStream.range(0, keys)
                    .filter(isDeleted)
                    .forEach(key -> transaction.delete(Space.KEYS, BigEndian.of(key)));
            transaction.commit();
        }
    }

    private static List<Long> keysOf(OrderedStore store) {
        var keys = new ArrayList<Long>();
        try (var view = store.view();
                var entries = view.cursor(Space.KEYS)) {
            for (boolean found = entries.seekToFirst(); found; found = entries.next()) {
                keys.add(BigEndian.getLong(entries.key(), 0));
            }
        }
        return keys;
    }
}
