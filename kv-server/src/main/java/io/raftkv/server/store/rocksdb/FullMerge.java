package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.Space;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges all files with data of one store, which frees the space of deleted data. RocksDB itself merges files only when
 * there are many of them. Run by one thread; any thread can stop it.
 */
final class FullMerge {
    private static final Logger LOG = LoggerFactory.getLogger(FullMerge.class);

    /** The space that always stays free for the log. */
    static final long LEFT_FREE_BYTES = 8L << 20;

    private static final long MIB = 1 << 20;

    private boolean stopped;
    private @Nullable CompactRangeOptions running;

    /**
     * Merges the files, which may take minutes.
     *
     * @return false if the disk has too little space for the merged files in addition to the current ones
     * @throws CancellationException after {@link #stop}
     */
    boolean run(Region region) {
        checkNotStopped();
        region.flush();
        var database = region.database();
        // The limit is lifted for the whole database, and a merge that RocksDB has postponed might not fit.
        boolean isTight = 2 * database.fileBytes() + LEFT_FREE_BYTES > SpaceLimit.freeBytes(database.directory());
        try {
            if (!isTight) {
                return merge(region);
            }
            database.holdMerges();
            try {
                boolean mustSeparate = region.hasNeighbors()
                        && database.fileBytes() + LEFT_FREE_BYTES > SpaceLimit.freeBytes(database.directory());
                return (!mustSeparate || separateRegions(database)) && merge(region);
            } finally {
                database.resumeMerges();
            }
        } catch (RocksDBException e) {
            checkNotStopped();
            throw database.failed("merge", e);
        }
    }

    /** Merges the files with the keys of one space up to {@code last}, unless that would exceed the {@link SpaceLimit}. */
    void run(Region region, Space space, byte[] last) {
        run(region.database(), space, region.stored(new byte[1]), region.stored(last), begin());
    }

    /** The same for all files of a space. Even one that overlaps no other is rewritten, and so loses its tombstones. */
    void run(RocksDatabase database, Space space) {
        run(
                database,
                space,
                null,
                null,
                begin().setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized));
    }

    private void run(
            RocksDatabase database,
            Space space,
            byte @Nullable [] first,
            byte @Nullable [] last,
            CompactRangeOptions options) {
        try {
            database.db().compactRange(database.family(space), first, last, options);
        } catch (RocksDBException e) {
            checkNotStopped();
            // Java's API has no code for "compaction too large".
            if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Undefined) {
                throw database.failed("merge", e);
            }
        } finally {
            end();
        }
    }

    private boolean merge(Region region) throws RocksDBException {
        var database = region.database();
        long besides = region.sharedFileBytes();
        long needed = besides + region.fileBytes();
        if (needed + LEFT_FREE_BYTES > SpaceLimit.freeBytes(database.directory())) {
            needed = besides + dataBytes(region);
        }
        if (!hasSpace(database, needed)) {
            return false;
        }
        database.limit().lift();
        try {
            region.merge(begin());
            return true;
        } finally {
            end();
            database.limit().restore(database.directory());
        }
    }

    /** Logs it if the disk has no free space for merged files of this size. */
    static boolean hasSpace(RocksDatabase database, long bytes) {
        long free = SpaceLimit.freeBytes(database.directory());
        if (bytes + LEFT_FREE_BYTES > free) {
            LOG.warn(
                    "cannot merge the store's files: the disk has {} MiB left, and the merged files need {} MiB; free"
                            + " some space directory={}",
                    free / MIB,
                    (bytes + LEFT_FREE_BYTES + MIB - 1) / MIB,
                    database.directory());
            return false;
        }
        return true;
    }

    private boolean separateRegions(RocksDatabase database) throws RocksDBException {
        for (ColumnFamilyHandle family : database.families()) {
            if (!new Separation(database, family, this::checkNotStopped).run()) {
                return false;
            }
        }
        return true;
    }

    /**
     * The size of the data to merge, which the merged files will contain compressed. Reads all of it, as the merge
     * itself does.
     */
    private long dataBytes(Region region) {
        var database = region.database();
        long bytes = 0;
        try (var options = new ReadOptions(region.readOptions()).setFillCache(false)) {
            for (ColumnFamilyHandle family : database.families()) {
                try (var entries = database.db().newIterator(family, options)) {
                    for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                        bytes += entries.key().length + entries.value().length;
                        checkNotStopped();
                    }
                    entries.status();
                }
            }
        } catch (RocksDBException e) {
            throw database.failed("read", e);
        }
        return bytes;
    }

    private synchronized CompactRangeOptions begin() {
        checkNotStopped();
        var options = new CompactRangeOptions().setExclusiveManualCompaction(false);
        running = options;
        return options;
    }

    private synchronized void end() {
        if (running != null) {
            running.close();
            running = null;
        }
    }

    private synchronized void checkNotStopped() {
        if (stopped) {
            throw new CancellationException("the server is stopping");
        }
    }

    /** Makes a current merge end soon, and prevents new ones. */
    synchronized void stop() {
        stopped = true;
        if (running != null) {
            running.setCanceled(true);
        }
    }
}
