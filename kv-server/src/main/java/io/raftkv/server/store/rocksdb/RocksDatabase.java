package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore.KeyMemory;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB directory with one owner and temporary users, its {@link Region regions}. Its native memory is
 * freed when the owner has released it and no user is left, so freed memory is never accessed.
 */
final class RocksDatabase {
    private static final long MEASURED_EVERY_BYTES = 2L << 20;
    private static final int MANY_FLUSHED_FILES = 16;

    private final Path directory;
    private final RocksPath rocksPath;
    private final RocksTuning tuning;
    private final RocksDB db;
    private final DiskBudget budget;
    private final Merges merges;
    private final Map<Space, ColumnFamilyHandle> families;
    private final Map<Space, Integer> familyIds = new EnumMap<>(Space.class);
    private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);
    private final ReadOptions readOptions = new ReadOptions();
    private final ReadOptions durableReadOptions = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);

    /** The number of users, including the owner until it has released the database. */
    private final UseCount users = new UseCount();

    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong longKeyBytes = new AtomicLong();
    private final Object measuring = new Object();
    private Measured measured = new Measured(0, KeyMemory.NONE);

    private Runnable afterwards = () -> {};
    private volatile boolean isReleased;
    private volatile boolean isDamaged;
    private volatile Consumer<DamagedStoreException> onDamage = damage -> {};

    /** Whether {@link Space#KEYS} is a small part of the files, according to the last check. */
    private boolean keysAreASmallShare;

    private final AtomicBoolean hasCheckedTombstones = new AtomicBoolean();

    private RocksDatabase(
            Path directory,
            RocksPath rocksPath,
            RocksTuning tuning,
            RocksDB db,
            Map<Space, ColumnFamilyHandle> families,
            boolean spaceIsScarce) {
        this.directory = directory;
        this.rocksPath = rocksPath;
        this.tuning = tuning;
        this.db = db;
        this.families = families;
        this.budget = DiskBudget.of(directory);
        this.merges = new Merges(this, budget, spaceIsScarce);
        families.forEach((space, family) -> familyIds.put(space, family.getID()));
    }

    /**
     * Opens a directory, and creates missing parts.
     *
     * @throws StorageException if the directory is damaged or not writable
     */
    static RocksDatabase open(Path directory) {
        return open(directory, RocksTuning::new, RocksDB::open);
    }

    /** Like {@link #open(Path)}, for a database that many stores share. */
    static RocksDatabase openShared(Path directory) {
        return open(directory, RocksTuning::shared, RocksDB::open);
    }

    /**
     * Opens a directory without changing it. No other process may write to it.
     *
     * @throws StorageException if the directory is damaged
     */
    static RocksDatabase openReadOnly(Path directory) {
        return open(directory, RocksTuning::new, RocksDB::openReadOnly);
    }

    @FunctionalInterface
    private interface Opening {
        RocksDB open(
                DBOptions options, String path, List<ColumnFamilyDescriptor> families, List<ColumnFamilyHandle> handles)
                throws RocksDBException;
    }

    private static RocksDatabase open(Path directory, Function<Boolean, RocksTuning> settings, Opening opening) {
        RocksLibrary.load();
        boolean spaceIsScarce = DiskBudget.of(directory).availableBytes() < Merges.SCARCE_BYTES;
        var rocksPath = RocksPath.of(directory);
        var tuning = settings.apply(spaceIsScarce);
        List<Space> spaces = List.of(Space.values());
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (Space space : spaces) {
            descriptors.add(new ColumnFamilyDescriptor(familyName(space), tuning.familyOptions(space)));
        }
        List<ColumnFamilyHandle> opened = new ArrayList<>();
        try {
            RocksDB db = opening.open(tuning.dbOptions(), rocksPath.path().toString(), descriptors, opened);
            Map<Space, ColumnFamilyHandle> families = new EnumMap<>(Space.class);
            for (int i = 0; i < opened.size(); i++) {
                families.put(spaces.get(i), opened.get(i));
            }
            return new RocksDatabase(directory, rocksPath, tuning, db, families, spaceIsScarce);
        } catch (RocksDBException e) {
            tuning.close();
            rocksPath.close();
            throw failed(directory, "open", e);
        }
    }

    /** Registers a user until the matching {@link #exit}. Returns false if the database is closed. */
    boolean enter() {
        return users.enter();
    }

    void exit() {
        if (users.exit()) {
            families.values().forEach(ColumnFamilyHandle::close);
            db.close();
            merges.close();
            writeOptions.close();
            readOptions.close();
            durableReadOptions.close();
            tuning.close();
            rocksPath.close();
            afterwards.run();
        }
    }

    /** Ends the ownership; called once. */
    void release() {
        isReleased = true;
        exit();
    }

    /**
     * Ends the ownership; called once.
     *
     * @param afterwards runs when the database is closed, which is now or when its last user exits
     */
    void release(Runnable afterwards) {
        this.afterwards = afterwards;
        release();
    }

    /** A view of the current state, for use by the owner. */
    ReadView view() {
        return new RocksView(Region.whole(this));
    }

    byte @Nullable [] get(Space space, byte[] key, ReadOptions options) {
        try {
            return db.get(family(space), options, key);
        } catch (RocksDBException e) {
            throw failed("read", e);
        }
    }

    /** Copies the first and the last key of each file, if the files have changed. */
    KeyMemory keyMemory() {
        long fileBytes = fileBytes();
        synchronized (measuring) {
            if (measured.fileBytes() != fileBytes) {
                long resident = db.getLiveFilesMetaData().stream()
                        .mapToLong(file -> (long) file.smallestKey().length + file.largestKey().length)
                        .sum();
                measured = new Measured(fileBytes, new KeyMemory(resident, topIndexBytes()));
            }
            return measured.keys();
        }
    }

    private record Measured(long fileBytes, KeyMemory keys) {}

    /** Without the entry for the last partition of each file, whose key is never shortened. */
    private long topIndexBytes() {
        try {
            return db.getPropertiesOfAllTables(family(Space.KEYS)).values().stream()
                    .mapToLong(table -> table.getTopLevelIndexSize()
                            - table.getTopLevelIndexSize() / Math.max(1, table.getIndexPartitions()))
                    .sum();
        } catch (RocksDBException e) {
            throw failed("measure", e);
        }
    }

    /** Flushes early, and so may block: see {@link RocksTuning#LONG_KEY_BYTES_PER_FLUSH} and {@link RocksTuning#LARGE_WRITE_BYTES}. */
    void wrote(long bytes, long ofLongKeys) {
        long total = writtenBytes.addAndGet(bytes);
        if (total / MEASURED_EVERY_BYTES != (total - bytes) / MEASURED_EVERY_BYTES) {
            merges.measure();
        }
        boolean isDue = bytes >= RocksTuning.LARGE_WRITE_BYTES;
        if (ofLongKeys > 0 && longKeyBytes.addAndGet(ofLongKeys) >= RocksTuning.LONG_KEY_BYTES_PER_FLUSH) {
            longKeyBytes.set(0);
            // Otherwise small files would only add resident keys.
            isDue |= topIndexBytes() >= RocksTuning.LONG_KEY_BYTES_PER_FLUSH;
        }
        if (isDue && hasSpaceToFlush()) {
            flush();
        }
    }

    /** Makes everything written so far durable, with all column families at the same state. */
    void flush() {
        try (var options = new FlushOptions().setWaitForFlush(true)) {
            db.flush(options, List.copyOf(families.values()));
        } catch (RocksDBException e) {
            throw failed("flush", e);
        }
        merges.measure();
    }

    /** Tries an empty write, because RocksDB's count of background errors includes those from which it recovers. */
    boolean refusesWrites() {
        try (var nothing = new WriteBatch();
                var atOnce = new WriteOptions().setDisableWAL(true).setNoSlowdown(true)) {
            db.write(atOnce, nothing);
            return false;
        } catch (RocksDBException e) {
            boolean isOnlyStalled = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete;
            return !isOnlyStalled;
        }
    }

    /**
     * Adapts to the free disk space and to the data, and runs the merges that are due while space is scarce. Must be called about once a
     * second, by one thread. An interrupt ends it early.
     */
    void followFreeSpace() {
        var _ = rocksPath.isBroken(); // updates the access time of a link, so cleanups of old files spare it
        try {
            merges.keepUp(() -> {
                if (isReleased || Thread.currentThread().isInterrupted()) {
                    throw new CancellationException();
                }
            });
            if (!merges.isScarce()) { // new options are written to a file
                followShareOfKeys();
            }
        } catch (CancellationException closing) {
            // The files are complete after each step.
        } catch (RocksDBException e) {
            throw failed("set up", e);
        }
    }

    private void followShareOfKeys() throws RocksDBException {
        String size = "rocksdb.live-sst-files-size";
        double maxShare =
                keysAreASmallShare ? 0.4 : 0.3; // so that a share near the limit does not switch back and forth
        boolean areSmall = db.getLongProperty(family(Space.KEYS), size) < maxShare * sum(size);
        if (areSmall != keysAreASmallShare) {
            db.setOptions(family(Space.KEYS), RocksTuning.forKeys(areSmall));
            keysAreASmallShare = areSmall;
        }
    }

    /** Whether the write buffers still fit. Only other programs can take their space. */
    boolean hasSpaceToFlush() {
        return budget.availableBytes() >= 0;
    }

    /** Whether reads have to search many unmerged files. */
    boolean hasManyFlushedFiles() {
        try {
            for (ColumnFamilyHandle family : families.values()) {
                if (Integer.parseInt(db.getProperty(family, "rocksdb.num-files-at-level0")) >= MANY_FLUSHED_FILES) {
                    return true;
                }
            }
            return false;
        } catch (RocksDBException e) {
            throw failed("measure", e);
        }
    }

    /** Whether deleting a table would free nothing now, because a cursor or a checkpoint keeps it. */
    boolean keepsReplacedFiles() {
        return hasReplacedFiles() || StoreDirectory.hasCheckpointBeside(directory);
    }

    /** Whether a cursor still reads tables that a merge has replaced. */
    boolean hasReplacedFiles() {
        return fileBytes() > sum("rocksdb.live-sst-files-size");
    }

    /** Tests the current files. Reads their properties, because RocksDB counts the tombstones of only a few files in advance. */
    Predicate<SstFileMetaData> hasTombstones(ColumnFamilyHandle family) {
        try {
            var names = db.getPropertiesOfAllTables(family).entrySet().stream()
                    .filter(table -> table.getValue().getNumDeletions() > 0)
                    .map(table -> nameOf(table.getKey()))
                    .collect(Collectors.toSet());
            return file -> names.contains(nameOf(file.fileName()));
        } catch (RocksDBException e) {
            throw failed("measure", e);
        }
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** The number of deletions that are only in memory. */
    long unflushedTombstones(ColumnFamilyHandle family) {
        try {
            return db.getLongProperty(family, "rocksdb.num-deletes-active-mem-table")
                    + db.getLongProperty(family, "rocksdb.num-deletes-imm-mem-tables");
        } catch (RocksDBException e) {
            throw failed("measure", e);
        }
    }

    /**
     * Whether a quarter of the entries in the files of {@link Space#KEYS} are tombstones. Earlier releases did not mark such files for a
     * merge. Only the first call can return true.
     */
    boolean takeInheritedTombstones() {
        if (hasCheckedTombstones.getAndSet(true)) {
            return false;
        }
        var files = db.getLiveFilesMetaData().stream()
                .filter(file -> Arrays.equals(file.columnFamilyName(), familyName(Space.KEYS)))
                .toList();
        long tombstones =
                files.stream().mapToLong(SstFileMetaData::numDeletions).sum();
        long entries = files.stream().mapToLong(SstFileMetaData::numEntries).sum();
        return tombstones >= Math.max(RocksTuning.TOMBSTONE_RUN, entries / 4);
    }

    /** The size of all table files, including those that only an open view still needs. */
    long fileBytes() {
        return sum("rocksdb.total-sst-files-size");
    }

    /** The sum of a numeric property over all column families. */
    long sum(String property) {
        try {
            return db.getAggregatedLongProperty(property);
        } catch (RocksDBException e) {
            throw failed("measure", e);
        }
    }

    DiskBudget budget() {
        return budget;
    }

    Merges merges() {
        return merges;
    }

    Collection<ColumnFamilyHandle> families() {
        return families.values();
    }

    Path directory() {
        return directory;
    }

    RocksDB db() {
        return db;
    }

    ColumnFamilyHandle family(Space space) {
        return Objects.requireNonNull(families.get(space));
    }

    /** The id of a space's column family in RocksDB's formats. */
    int familyId(Space space) {
        return Objects.requireNonNull(familyIds.get(space));
    }

    WriteOptions writeOptions() {
        return writeOptions;
    }

    ReadOptions readOptions() {
        return readOptions;
    }

    /** For reads that ignore data not yet flushed. */
    ReadOptions durableReadOptions() {
        return durableReadOptions;
    }

    StorageException failed(String what, RocksDBException e) {
        if (rocksPath.isBroken()) {
            return new StorageException(
                    "the store in " + directory + " failed to " + what + ", because its link " + rocksPath.link()
                            + " no longer leads there; restart this server",
                    e);
        }
        var failure = failed(directory, what, e);
        if (failure instanceof DamagedStoreException damage) {
            isDamaged = true;
            onDamage.accept(damage);
        }
        return failure;
    }

    /** Whether any call has found damage. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** Sets the listener for damage that any call finds. It runs on the thread of that call. */
    void onDamage(Consumer<DamagedStoreException> listener) {
        onDamage = listener;
    }

    /**
     * Reads all table files.
     *
     * @throws DamagedStoreException if a checksum is wrong
     */
    void verifyChecksums() {
        try {
            db.verifyChecksum();
        } catch (RocksDBException e) {
            throw failed("read", e);
        }
    }

    /** RocksDB requires a column family named default; the smallest space uses it. */
    private static byte[] familyName(Space space) {
        return switch (space) {
            case META -> RocksDB.DEFAULT_COLUMN_FAMILY;
            case KEYS -> RocksTuning.name("keys");
            case REVISIONS -> RocksTuning.name("revisions");
        };
    }

    /**
     * The exception for an error of RocksDB, with a message for operators.
     *
     * @param what the failed action
     */
    private static StorageException failed(Path directory, String what, RocksDBException e) {
        String failure = "the store in " + directory + " failed to " + what + ": " + e.getMessage();
        Status status = e.getStatus();
        if (status != null && status.getCode() == Status.Code.Corruption) {
            return new DamagedStoreException(failure + "; its files are damaged", e);
        }
        if (status != null && status.getSubCode() == Status.SubCode.NoSpace) {
            return new StorageException.Inaccessible(
                    failure + "; the disk is full; free at least 100 MiB, then restart", e);
        }
        return status != null && String.valueOf(status.getState()).contains("Permission denied")
                ? new StorageException.Inaccessible(
                        failure + "; check the directory's owner and permissions, then restart", e)
                : new StorageException(failure + "; fix the cause, then restart", e);
    }
}
