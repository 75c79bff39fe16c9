package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;

/**
 * The keys of a {@link RocksDatabase} that make up one state of a store: all of them, or those that begin with a number
 * of eight bytes. A region has one owner and temporary users: views, transactions and calls. It keeps its database open
 * until the owner has released it and no user is left.
 */
final class Region {
    private final RocksDatabase database;
    private final @Nullable Bounds bounds;
    private final @Nullable Backlog backlog;
    private final ReadOptions readOptions = new ReadOptions();
    private final UseCount users = new UseCount();
    private Runnable lastly = () -> {};

    /** The keys from {@code lower}, which is also their prefix, to {@code upper}, exclusive. */
    private record Bounds(long number, Slice lower, Slice upper) {}

    private Region(RocksDatabase database, @Nullable Bounds bounds, @Nullable Backlog backlog) {
        this.database = database;
        this.bounds = bounds;
        this.backlog = backlog;
        if (bounds != null) {
            // RocksDB stops there, so a cursor neither sees the neighbors' keys nor steps over their deleted ones.
            readOptions.setIterateLowerBound(bounds.lower()).setIterateUpperBound(bounds.upper());
        }
        database.enter();
    }

    /** All keys of an open database. */
    static Region whole(RocksDatabase database) {
        return new Region(database, null, null);
    }

    /**
     * The keys of an open database that begin with a number.
     *
     * @param number not negative
     * @param backlog is told about each commit
     */
    static Region numbered(RocksDatabase database, long number, @Nullable Backlog backlog) {
        return new Region(database, bounds(number, number + 1), backlog);
    }

    /** The keys of all regions from one number up to another, exclusive. Only for measuring and merging. */
    static Region between(RocksDatabase database, long from, long to) {
        return new Region(database, bounds(from, to), null);
    }

    private static Bounds bounds(long from, long to) {
        return new Bounds(from, new Slice(BigEndian.of(from)), new Slice(BigEndian.of(to)));
    }

    /** Registers a user until the matching {@link #exit}. Returns false if the region is closed. */
    boolean enter() {
        return users.enter();
    }

    void exit() {
        if (users.exit()) {
            try {
                lastly.run();
            } finally {
                readOptions.close();
                if (bounds != null) {
                    bounds.lower().close();
                    bounds.upper().close();
                }
                database.exit();
            }
        }
    }

    /** Ends the ownership; called once. */
    void release() {
        exit();
    }

    /**
     * Ends the ownership; called once.
     *
     * @param lastly runs when no user is left, while the database is still open
     */
    void release(Runnable lastly) {
        this.lastly = lastly;
        exit();
    }

    /** A view of the current state, for the owner or a user. */
    ReadView view() {
        enter();
        return new RocksView(this);
    }

    /** A new transaction, for the owner or a user. */
    StoreTransaction begin() {
        enter();
        return new RocksTransaction(this);
    }

    /** The key in the database for a key of the store. */
    byte[] stored(byte[] key) {
        if (bounds == null) {
            return key;
        }
        var stored = new byte[Long.BYTES + key.length];
        BigEndian.putLong(stored, 0, bounds.number());
        System.arraycopy(key, 0, stored, Long.BYTES, key.length);
        return stored;
    }

    /** The opposite of {@link #stored}. */
    byte[] key(byte[] stored) {
        return bounds == null ? stored : Arrays.copyOfRange(stored, Long.BYTES, stored.length);
    }

    byte @Nullable [] get(Space space, byte[] key, ReadOptions options) {
        return database.get(space, stored(key), options);
    }

    /** Makes everything written to this region so far durable. */
    void flush() {
        if (backlog == null) {
            database.flush();
        } else {
            backlog.flush();
        }
    }

    /** The size of this region in the files. In a file with other regions, it is accurate to a block. */
    long fileBytes() {
        if (bounds == null) {
            return database.fileBytes();
        }
        var range = List.of(new Range(bounds.lower(), bounds.upper()));
        long bytes = 0;
        for (ColumnFamilyHandle family : database.families()) {
            bytes += database.db().getApproximateSizes(family, range, SizeApproximationFlag.INCLUDE_FILES)[0];
        }
        return bytes;
    }

    /** Whether a file may have keys of this region. */
    boolean mayBeIn(SstFileMetaData file) {
        return bounds == null
                || (Arrays.compareUnsigned(file.smallestKey(), bounds.upper().data()) < 0
                        && Arrays.compareUnsigned(
                                        file.largestKey(), bounds.lower().data())
                                >= 0);
    }

    /** Has RocksDB merge the files that contain keys of this region. Returns false if space is or becomes scarce. */
    boolean merge(CompactRangeOptions options) throws RocksDBException {
        for (ColumnFamilyHandle family : database.families()) {
            // A view of a neighbor may have kept deleted data in the last level during an earlier merge.
            options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
            if (!(bounds == null
                    ? mergeWhole(family, options)
                    : database.merges()
                            .mergeRange(
                                    family,
                                    bounds.lower().data(),
                                    bounds.upper().data(),
                                    options))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Forcing all of the last level would rewrite the whole store, however little was deleted. But a merge moves a file that overlaps no
     * other there unchanged, with its tombstones.
     */
    private boolean mergeWhole(ColumnFamilyHandle family, CompactRangeOptions options) throws RocksDBException {
        options.setBottommostLevelCompaction(BottommostLevelCompaction.kSkip);
        boolean isDone = database.merges().mergeRange(family, null, null, options);
        options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
        var levels = database.db().getColumnFamilyMetaData(family).levels();
        var hasTombstones = database.hasTombstones(family);
        for (SstFileMetaData file : levels.getLast().files()) {
            if (isDone && hasTombstones.test(file)) {
                isDone = database.merges().mergeRange(family, file.smallestKey(), file.largestKey(), options);
            }
        }
        return isDone;
    }

    RocksDatabase database() {
        return database;
    }

    /** The options for reads of the current state. They confine an iterator to this region. */
    ReadOptions readOptions() {
        return readOptions;
    }

    @Nullable
    Backlog backlog() {
        return backlog;
    }
}
