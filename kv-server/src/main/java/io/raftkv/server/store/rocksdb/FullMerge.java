package io.raftkv.server.store.rocksdb;

import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges all files with data of one store, which frees the space of deleted data. RocksDB itself merges files only when
 * there are many of them. Run by one thread; any thread can stop it.
 */
final class FullMerge {
    private static final Logger LOG = LoggerFactory.getLogger(FullMerge.class);

    /** The space that always stays free for the log. */
    private static final long LEFT_FREE_BYTES = 8L << 20;

    /** About the most data of other stores in the same files: the newest files, and those at both ends. */
    private static final long NEIGHBORS_BYTES = 256L << 20;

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
        long free = SpaceLimit.freeBytes(database.directory());
        long own = region.fileBytes();
        long besides = LEFT_FREE_BYTES + Math.clamp(database.fileBytes() - own, 0, NEIGHBORS_BYTES);
        long needed = besides + own;
        if (needed > free) {
            needed = besides + dataBytes(region);
        }
        if (needed > free) {
            LOG.warn(
                    "cannot merge the store's files: the disk has {} MiB left, and the merged files need {} MiB; free"
                            + " some space directory={}",
                    free / MIB,
                    (needed + MIB - 1) / MIB,
                    database.directory());
            return false;
        }
        database.limit().lift();
        try {
            region.merge(begin());
            return true;
        } catch (RocksDBException e) {
            checkNotStopped();
            throw database.failed("merge", e);
        } finally {
            end();
            database.limit().restore(database.directory());
        }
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
