package io.raftkv.server.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.mvcc.OrderedStoreContract;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ConfigOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.OptionsUtil;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/** The store on RocksDB. */
class RocksStoreTest extends OrderedStoreContract {
    @TempDir
    Path temporary;

    private final Map<OrderedStore, Path> directories = new IdentityHashMap<>();

    @Override
    protected OrderedStore create() {
        return open(nextDirectory());
    }

    @Override
    protected OrderedStore crashed(OrderedStore running) {
        Path copy = nextDirectory();
        CrashImage.copy((RocksStore) running, directories.get(running), copy);
        running.close();
        return open(copy);
    }

    private OrderedStore open(Path directory) {
        var store = RocksStore.open(directory);
        directories.put(store, directory);
        return store;
    }

    private Path nextDirectory() {
        return temporary.resolve("store" + directories.size());
    }

    @Test
    void largeTransactionLeavesTheMemoryBeforeTheNextOneBegins() {
        try (var store = RocksStore.open(nextDirectory())) {
            try (var transaction = store.begin()) {
                for (int i = 0; i < RocksTuning.LARGE_WRITE_BYTES >> 20; i++) {
                    transaction.put(Space.KEYS, bytes("key" + i), new byte[1 << 20]);
                }
                transaction.commit();
            }

            assertThat(store.live.peek().database().sum("rocksdb.cur-size-all-mem-tables"))
                    .isLessThan(1 << 20);
        }
    }

    @Test
    void longKeysThatDifferEarlyAreNotSpreadOverSmallFiles() {
        try (var store = RocksStore.open(nextDirectory())) {
            for (int i = 0; i < 6; i++) {
                try (var transaction = store.begin()) {
                    transaction.put(Space.KEYS, bytes(i + "x".repeat(1 << 20)), new byte[0]);
                    transaction.commit();
                }
            }
            store.flush();

            assertThat(store.keyMemory()).isEqualTo(new OrderedStore.KeyMemory(2 * (1 + (1 << 20)), 0));
        }
    }

    @Test
    void closedStoreKeepsEverything() {
        Path directory = temporary.resolve("kept");
        try (var store = RocksStore.open(directory)) {
            put(store, "a", "1");
        }
        try (var store = RocksStore.open(directory);
                var view = store.view()) {
            assertThat(view.get(Space.META, bytes("a"))).isEqualTo(bytes("1"));
        }
    }

    @Test
    void keysAreMergedIntoASmallLevelOnlyWhileTheValuesAreElsewhere() throws RocksDBException {
        var database = RocksDatabase.open(temporary.resolve("levels"));
        try {
            assumeTrue(!database.merges().isScarce(), "a nearly full disk keeps its settings");
            long withValues = levelOfKeysAfterWriting(database, Space.KEYS, 10_000);
            assertThat(levelOfKeysAfterWriting(database, Space.REVISIONS, 100_000))
                    .isLessThan(withValues);
            assertThat(levelOfKeysAfterWriting(database, Space.KEYS, 1_000_000)).isEqualTo(withValues);
        } finally {
            database.release();
        }
    }

    private static long levelOfKeysAfterWriting(RocksDatabase database, Space space, int size) throws RocksDBException {
        var value = new byte[size];
        new SplittableRandom(1).nextBytes(value);
        database.db().put(database.family(space), database.writeOptions(), bytes("k"), value);
        database.flush();
        database.followFreeSpace();
        // From the file, because RocksDB.getOptions cannot parse a list of collectors.
        var families = new ArrayList<ColumnFamilyDescriptor>();
        try (var config = new ConfigOptions();
                var options = new DBOptions()) {
            OptionsUtil.loadLatestOptions(config, database.directory().toString(), options, families);
            return families.get(database.familyId(Space.KEYS)).getOptions().maxBytesForLevelBase();
        } finally {
            families.forEach(family -> family.getOptions().close());
        }
    }

    @Test
    void whatWasDeletedTakesNoRoomOnceItIsReclaimed() {
        var random = new SplittableRandom(1);
        try (var store = RocksStore.open(temporary.resolve("reclaimed"))) {
            try (var transaction = store.begin()) {
                for (int i = 0; i < 100; i++) {
                    var value = new byte[100_000];
                    random.nextBytes(value);
                    transaction.put(Space.KEYS, bytes("k" + i), value);
                }
                transaction.commit();
            }
            store.flush();
            long full = store.sizeInBytes();
            try (var transaction = store.begin()) {
                for (int i = 1; i < 100; i++) {
                    transaction.delete(Space.KEYS, bytes("k" + i));
                }
                transaction.commit();
            }
            assertThat(store.reclaim()).isTrue();
            assertThat(store.sizeInBytes()).isLessThan(full / 10);
        }
    }

    @Test
    void reclaimingDoesNotLeaveFilesThatOverlapNoOtherToALaterMerge() throws RocksDBException {
        try (var store = RocksStore.open(temporary.resolve("moved"))) {
            store.live().db().setOptions(store.live().family(Space.META), RocksTuning.forSpace(true));
            store.live().db().setOptions(store.live().family(Space.KEYS), RocksTuning.forSpace(true));
            put(store, "a", "1");
            store.flush();
            try (var transaction = store.begin()) {
                transaction.delete(Space.META, bytes("a"));
                transaction.delete(Space.KEYS, bytes("b"));
                transaction.commit();
            }

            assertThat(store.reclaim()).isTrue();

            assertThat(store.live().db().getLiveFilesMetaData()).isEmpty();
        }
    }

    @Test
    void reclaimingAgainRewritesNoFile() {
        try (var store = RocksStore.open(temporary.resolve("twice"))) {
            put(store, "a", "1");
            assertThat(store.reclaim()).isTrue();
            String file = store.live().db().getLiveFilesMetaData().getFirst().fileName();

            assertThat(store.reclaim()).isTrue();

            assertThat(store.live().db().getLiveFilesMetaData())
                    .extracting(SstFileMetaData::fileName)
                    .containsExactly(file);
        }
    }

    @Test
    void directoryInUseIsRefusedByName() {
        Path directory = directories.values().iterator().next();
        assertThatThrownBy(() -> RocksStore.open(directory))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("in use by another process");
    }

    @Test
    void directoryThatCannotBeCreatedIsRefusedByName() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));
        assertThatThrownBy(() -> RocksStore.open(file.resolve("store")))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(file.toString());
    }

    @Test
    void damagedDataIsToldWithTheDirectoryAndWhatToDo() throws IOException {
        Path directory = temporary.resolve("damaged");
        try (var store = RocksStore.open(directory)) {
            put(store, "a", "x".repeat(10_000));
        }
        try (var files = Files.newDirectoryStream(directory.resolve("1"), "*.sst")) {
            for (Path file : files) {
                try (var data = new RandomAccessFile(file.toFile(), "rw")) {
                    data.write(new byte[5_000]);
                }
            }
        }
        assertThatThrownBy(() -> {
                    try (var store = RocksStore.open(directory);
                            var view = store.view()) {
                        view.get(Space.META, bytes("a"));
                    }
                })
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("damaged")
                .hasMessageContaining("rebuild the member from its peers");
    }

    @Test
    void tablesHaveTheFormatThatEarlierReleasesCanReceive() throws IOException {
        Path directory = temporary.resolve("format");
        try (var store = RocksStore.open(directory)) {
            put(store, "a", "1");
        }

        try (var files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith(".sst")))
                    .isNotEmpty()
                    .allSatisfy(table -> {
                        // A table ends with its format version and a magic number.
                        var bytes = ByteBuffer.wrap(Files.readAllBytes(table)).order(ByteOrder.LITTLE_ENDIAN);
                        assertThat(bytes.getInt(bytes.limit() - Long.BYTES - Integer.BYTES))
                                .isEqualTo(6);
                    });
        }
    }

    @Test
    void viewOutlivesItsStore() {
        var store = RocksStore.open(temporary.resolve("closed"));
        put(store, "a", "1");
        try (var view = store.view()) {
            store.close();
            assertThat(view.get(Space.META, bytes("a"))).isEqualTo(bytes("1"));
            assertThatThrownBy(store::view).isInstanceOf(StorageException.class).hasMessageContaining("is closed");
        }
        RocksStore.open(temporary.resolve("closed")).close();
    }

    private static void put(OrderedStore store, String key, String value) {
        try (var transaction = store.begin()) {
            transaction.put(Space.META, bytes(key), bytes(value));
            transaction.commit();
        }
    }
}
