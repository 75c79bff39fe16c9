package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftkv.raft.internal.storage.CurrentFile;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.mvcc.Transfer;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.ContentsFile;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.rocksdb.PerfLevel;

/** What the stores of one database share, and what they do not. Keys are written in hexadecimal. */
@Execution(ExecutionMode.CONCURRENT) // the tests mostly wait for the disk
class SharedRocksTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String HIGHEST = "ff".repeat(20);

    @TempDir
    Path temporary;

    private Path directory;
    private SharedRocks rocks;

    @BeforeEach
    void open() {
        directory = temporary.resolve("shared");
        rocks = SharedRocks.open(directory);
    }

    @AfterEach
    void close() {
        rocks.close();
    }

    @Test
    void cursorsEndWhereTheirStoreEnds() {
        var stores = List.of(rocks.store(-1), rocks.store(1), rocks.store(Long.MIN_VALUE), rocks.store(2));
        List<String> all = List.of("", "00", "ff", HIGHEST);
        List<List<String>> keys = List.of(all, List.of(), all, List.of("80"));
        for (int i = 0; i < stores.size(); i++) {
            put(stores.get(i), keys.get(i), 1);
        }
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < stores.size(); i++) {
                try (var view = stores.get(i).view();
                        var transaction = stores.get(i).begin()) {
                    assertKeys(view, keys.get(i));
                    assertKeys(transaction, keys.get(i));
                    keys.get(i).forEach(key -> transaction.delete(Space.KEYS, HEX.parseHex(key)));
                    assertKeys(transaction, List.of());
                    all.forEach(key -> transaction.put(Space.KEYS, HEX.parseHex(key), new byte[0]));
                    assertKeys(transaction, all);
                }
            }
            stores.getFirst().flush();
        }
    }

    @Test
    void seekDoesNotStepOverTheDeletedKeysOfNeighbors() {
        var before = rocks.store(1);
        var store = rocks.store(2);
        var after = rocks.store(3);
        delete(before, numbers(100));
        delete(after, numbers(100));
        var db = rocks.database().db();
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        db.getPerfContext().reset();
        assertKeys(store, List.of());
        try (var transaction = store.begin()) {
            assertKeys(transaction, List.of());
        }
        assertThat(db.getPerfContext().getInternalDeleteSkippedCount()).isZero();
        assertKeys(after, List.of());
        assertThat(db.getPerfContext().getInternalDeleteSkippedCount()).isGreaterThanOrEqualTo(100);
    }

    @Test
    void oneFlushServesAllStoresAndClosingNeedsNoMore() {
        var stores = new ArrayList<OrderedStore>();
        for (long id = 1; id <= 100; id++) {
            stores.add(rocks.store(id));
            put(stores.getLast(), List.of("01"), 1);
        }
        stores.forEach(OrderedStore::flush);
        assertThat(rocks.database().db().getLiveFilesMetaData()).hasSize(2);
        rocks.flushIfSpaceAllows();
        put(stores.getFirst(), List.of("02"), 1);
        stores.getLast().flush();
        for (var store : stores) {
            put(store, List.of("02"), 1);
            store.close();
        }
        assertThat(rocks.database().sum("rocksdb.num-entries-active-mem-table"))
                .as("the writes that no flush has taken")
                .isEqualTo(1 + stores.size());
        rocks.close();
        open();
        assertThat(rocks.ids()).hasSize(100);
        assertKeys(rocks.store(100), List.of("01", "02"));
    }

    @Test
    void reopenedStoreFlushesWhatWasWrittenBefore() {
        try (var store = rocks.store(1)) {
            put(store, List.of("01"), 1);
            assertThatThrownBy(() -> rocks.store(1)).hasMessageContaining("is open");
            assertThatThrownBy(() -> rocks.delete(1)).hasMessageContaining("is open");
        }
        rocks.store(1).flush();
        crash();
        assertKeys(rocks.store(1), List.of("01"));
    }

    @Test
    void deletionIsDurableAndLeavesOtherStoresAndOpenViewsAlone() throws IOException {
        var store = rocks.store(1);
        put(store, List.of("01"), 1);
        put(rocks.store(2), List.of("02"), 1);
        receive(store, RegionFile.NAME, new byte[1]);
        try (var view = store.view()) {
            store.close();
            rocks.delete(1);
            rocks.delete(1);
            assertKeys(view, List.of("01"));
        }
        assertThat(regionsWithKeys()).containsExactly(2L);
        assertThat(directory.resolve("inbox-1")).doesNotExist();
        Files.createDirectory(directory.resolve("inbox-1"));
        crash();
        assertThat(rocks.ids()).containsExactly(2L);
        assertThat(regionsWithKeys()).containsExactly(2L);
        assertThat(directory.resolve("inbox-1")).doesNotExist();
        assertKeys(rocks.store(1), List.of());
        assertKeys(rocks.store(2), List.of("02"));
    }

    @Test
    void sizeCountsOwnDataOnceWhereverItIsAndFallsWhenReclaimed() {
        var store = rocks.store(1);
        var neighbor = rocks.store(2);
        put(store, numbers(100), 10_000);
        put(neighbor, numbers(10_000), 1);
        assertThat(store.sizeInBytes()).isBetween(950_000L, 1_050_000L);
        assertThat(neighbor.sizeInBytes()).isLessThan(400_000);
        rocks.database().flush(); // as RocksDB does by itself
        assertThat(store.sizeInBytes()).isBetween(950_000L, 1_050_000L);
        try (var older = neighbor.view()) {
            delete(store, numbers(100));
            assertThat(store.reclaim()).isTrue(); // cannot free what the view might read
            assertKeys(older, numbers(10_000));
        }
        neighbor.stopReclaiming();
        assertThatThrownBy(neighbor::reclaim).isInstanceOf(CancellationException.class);
        assertThat(store.reclaim()).isTrue();
        assertThat(store.sizeInBytes()).isLessThan(20_000);
        assertThat(rocks.database().fileBytes()).isLessThan(400_000);
        assertKeys(neighbor, numbers(10_000));
    }

    @Test
    void crashDuringAnInstallationLeavesTheOldStateAndNoLeftovers() {
        var from = rocks.store(1);
        var to = rocks.store(2);
        put(from, numbers(50), 10_000);
        put(to, List.of("01"), 1);
        try (var snapshot = from.snapshot(7, state -> 5)) {
            Transfer.all(snapshot, to, 100_000);
        }
        Path image = temporary.resolve("image");
        to.install(5, received -> {
            rocks.database().flush();
            CrashImage.copy(rocks.database(), directory, image);
        });
        assertKeys(to, numbers(50));
        assertThat(regionsWithKeys()).containsExactly(1L, 3L);
        rocks.close();
        rocks = SharedRocks.open(image);
        assertThat(regionsWithKeys()).containsExactly(1L, 2L);
        to = rocks.store(2);
        assertKeys(to, List.of("01"));
        to.install(5, received -> {});
        assertKeys(to, numbers(50));
    }

    @Test
    void damagedOrMalformedSnapshotChangesNoStore() throws IOException {
        var store = rocks.store(1);
        var neighbor = rocks.store(2);
        put(store, List.of("01"), 1);
        put(neighbor, numbers(20), 10_000);
        var contents = new ByteArrayOutputStream();
        try (var view = neighbor.view()) {
            ContentsFile.write(view, contents);
        }
        byte[] plain = contents.toByteArray();
        byte[] flipped = gzip(plain);
        flipped[flipped.length / 2] ^= 1;
        for (byte[] file : List.of(
                flipped,
                Arrays.copyOf(gzip(plain), 1_000),
                gzip(Arrays.copyOf(plain, plain.length - 1)),
                gzip(Arrays.copyOf(plain, plain.length + 1)),
                gzip(HEX.parseHex("000000007fffffff")),
                gzip(HEX.parseHex("8000000000000000")))) {
            receive(store, RegionFile.NAME, file);
            assertThatThrownBy(() -> store.install(5, received -> {}))
                    .isInstanceOf(DamagedStoreException.class)
                    .hasMessageContaining("is damaged");
        }
        receive(store, "contents-2.gz", gzip(plain));
        assertThatThrownBy(() -> store.install(5, received -> {})).hasMessageContaining("unknown format");
        assertKeys(store, List.of("01"));
        assertKeys(neighbor, numbers(20));
        assertThat(regionsWithKeys()).containsExactly(1L, 2L);
    }

    @Test
    void unknownFormatIsRefusedByName() throws IOException {
        rocks.close();
        Path file = directory.resolve("FORMAT");
        Files.writeString(file, CurrentFile.withChecksum("format 2\n"));
        assertThatThrownBy(this::open).hasMessageContainingAll(directory.toString(), "FORMAT", "format version 2");
        Files.writeString(file, "format 1\n");
        assertThatThrownBy(this::open).hasMessageContainingAll(directory.toString(), "FORMAT", "is damaged");
        Files.delete(file);
        assertThatThrownBy(this::open).hasMessageContainingAll(directory.toString(), "FORMAT", "is missing");
    }

    @Test
    void viewOutlivesItsStoreAndTheDatabase() {
        var store = rocks.store(1);
        put(store, List.of("01"), 1);
        try (var view = store.view()) {
            store.close();
            rocks.delete(1);
            rocks.close();
            assertKeys(view, List.of("01"));
            assertThatThrownBy(store::view).isInstanceOf(StorageException.class).hasMessageContaining("is closed");
            assertThatThrownBy(() -> rocks.store(2)).hasMessageContaining("is closed");
        }
        open();
        assertThat(rocks.ids()).isEmpty();
    }

    private void crash() {
        Path image = temporary.resolve("image");
        CrashImage.copy(rocks.database(), directory, image);
        rocks.close();
        directory = image;
        rocks = SharedRocks.open(image);
    }

    private TreeSet<Long> regionsWithKeys() {
        var numbers = new TreeSet<Long>();
        try (var view = rocks.database().view();
                var cursor = view.cursor(Space.KEYS)) {
            for (boolean found = cursor.seekToFirst(); found; found = cursor.next()) {
                numbers.add(BigEndian.getLong(cursor.key(), 0));
            }
        }
        return numbers;
    }

    private static void receive(OrderedStore store, String name, byte[] file) {
        var manifest = new SnapshotManifest(Arrays.hashCode(file), 5, List.of(new SnapshotFile(name, file.length)));
        try (var receiver = store.receive(manifest)) {
            receiver.write(ByteBuffer.wrap(file));
            receiver.complete();
        }
    }

    private static byte[] gzip(byte[] plain) throws IOException {
        var file = new ByteArrayOutputStream();
        try (var output = new GZIPOutputStream(file)) {
            output.write(plain);
        }
        return file.toByteArray();
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(HEX::toHexDigits).toList();
    }

    private static void put(OrderedStore store, List<String> keys, int valueBytes) {
        var random = new SplittableRandom(1);
        try (var transaction = store.begin()) {
            for (String key : keys) {
                var value = new byte[valueBytes];
                random.nextBytes(value);
                transaction.put(Space.KEYS, HEX.parseHex(key), value);
            }
            transaction.commit();
        }
    }

    private static void delete(OrderedStore store, List<String> keys) {
        try (var transaction = store.begin()) {
            keys.forEach(key -> transaction.delete(Space.KEYS, HEX.parseHex(key)));
            transaction.commit();
        }
    }

    private static void assertKeys(OrderedStore store, List<String> expected) {
        try (var view = store.view()) {
            assertKeys(view, expected);
        }
    }

    /** Reads in both directions. The other spaces must be empty, although one has the records of the database. */
    private static void assertKeys(ReadView view, List<String> expected) {
        for (Space space : Space.values()) {
            var forward = new ArrayList<String>();
            var backward = new ArrayList<String>();
            try (var cursor = view.cursor(space)) {
                for (boolean found = cursor.seekToFirst(); found; found = cursor.next()) {
                    forward.add(HEX.formatHex(cursor.key()));
                }
                for (boolean found = cursor.seekBackward(HEX.parseHex(HIGHEST)); found; found = cursor.previous()) {
                    backward.add(HEX.formatHex(cursor.key()));
                }
            }
            assertThat(forward).isEqualTo(space == Space.KEYS ? expected : List.of());
            assertThat(backward.reversed()).isEqualTo(forward);
        }
    }

    @Test
    void spaceOfADeletedStoreReturnsFromFilesThatItSharesWithOthers(@TempDir Path own) {
        try (var shared = SharedRocks.open(own)) {
            try (var deleted = shared.store(1);
                    var kept = shared.store(2)) {
                put(deleted, numbers(100), 100_000);
                put(kept, numbers(10), 100_000);
                kept.flush();
            }

            shared.delete(1);

            await().atMost(Duration.ofMinutes(2)).until(() -> shared.database().fileBytes() < 2_000_000);
            assertKeys(shared.store(2), numbers(10));
        }
    }

    @Test
    void renamedStoreHasOnlyItsNewIdAfterARestart(@TempDir Path own) {
        try (var shared = SharedRocks.open(own)) {
            try (var prepared = shared.store(-1)) {
                put(prepared, numbers(10), 10);
            }
            assertThat(shared.rename(-1, 5)).isTrue();
            assertThat(shared.rename(-1, 5)).isFalse();
        }
        try (var shared = SharedRocks.open(own)) {
            assertThat(shared.ids()).containsExactly(5L);
            assertKeys(shared.store(5), numbers(10));
        }
    }
}
