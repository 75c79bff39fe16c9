package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.Space;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Merges all files with data of one store, which frees the space of deleted data. RocksDB itself merges files only when
 * there are many of them. Run by one thread; any thread can stop it.
 */
final class FullMerge {
    private static final Logger LOG = LoggerFactory.getLogger(FullMerge.class);

    /** Readers and snapshots that are being sent keep replaced files for a while, and the log shrinks only after a flush. */
    private static final int ATTEMPTS = 30;

    private static final long BETWEEN_ATTEMPTS_NANOS = 500_000_000;

    /** An attempt that has freed so much does not count. */
    private static final long PROGRESS_BYTES = 1 << 20;

    private boolean stopped;
    private @Nullable CompactRangeOptions running;

    @FunctionalInterface
    private interface RangeMerges {
        boolean run(CompactRangeOptions options) throws RocksDBException;
    }

    /**
     * Merges the files, which may take minutes.
     *
     * @return false if the disk has too little space even for one step
     * @throws CancellationException after {@link #stop}
     */
    boolean run(Region region) {
        checkNotStopped();
        region.flush();
        var database = region.database();
        database.merges().measure();
        long sequence = database.db().getLatestSequenceNumber();
        long leastBytes = Long.MAX_VALUE;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (run(database, region::merge)
                    || database.merges().stepwise(this::checkNotStopped, () -> runStepwise(region, sequence))) {
                return true;
            }
            long bytes = database.sum("rocksdb.live-sst-files-size");
            attempt = bytes < leastBytes - PROGRESS_BYTES ? 0 : attempt;
            leastBytes = Math.min(leastBytes, bytes);
            LockSupport.parkNanos(BETWEEN_ATTEMPTS_NANOS);
        }
        LOG.warn(
                "cannot free the space of deleted data yet: {}",
                database.keepsReplacedFiles()
                        ? "a backup, or a snapshot for another member, still needs the files"
                        : database.budget()
                                .shortage("a merge", database.merges().largestStepBytes())
                                .getMessage());
        return false;
    }

    /** Merges the files with the keys of one space up to {@code last}, unless space is scarce. */
    void run(Region region, Space space, byte[] last) {
        var database = region.database();
        run(
                database,
                options -> database.merges()
                        .mergeRange(database.family(space), region.stored(new byte[1]), region.stored(last), options));
    }

    /** The same for all files of a space. Even one that overlaps no other is rewritten, and so loses its tombstones. */
    void run(RocksDatabase database, Space space) {
        run(database, options -> {
            options.setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
            return database.merges().mergeRange(database.family(space), null, null, options);
        });
    }

    private boolean run(RocksDatabase database, RangeMerges merges) {
        try {
            return merges.run(begin());
        } catch (RocksDBException e) {
            checkNotStopped();
            throw database.failed("merge", e);
        } finally {
            end();
        }
    }

    private boolean runStepwise(Region region, long sequence) {
        var database = region.database();
        Runnable beforeStep = () -> {
            checkNotStopped();
            // Once there is room, puts go on, and their files must not pile up until the end.
            if (database.hasManyFlushedFiles()) {
                database.merges().keepUp(this::checkNotStopped);
            }
        };
        boolean fits = true;
        for (ColumnFamilyHandle family : database.families()) { // each may free the space that another needs
            fits &= new StepwiseMerge(database, family, true, beforeStep).mergeAll(region, sequence);
        }
        return fits;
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
