package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.storage.StorageException;
import java.util.SortedSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the disk space of erased regions. RocksDB alone would keep it until it merges those files for another reason, which
 * never happens on a full disk. Has a thread only while it works. Safe for use by any thread.
 */
final class Purge {
    private static final Logger LOG = LoggerFactory.getLogger(Purge.class);

    /** Less is not worth a merge. */
    private static final long MIN_BYTES = 1 << 20;

    private final RocksDatabase database;
    private final Supplier<SortedSet<Long>> numbersInUse;
    private final FullMerge merge = new FullMerge();

    /** One thread, and queue capacity for one more run. */
    private final ExecutorService runs = new ThreadPoolExecutor(
            0,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(1),
            Thread.ofPlatform().name("store-purge").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    /**
     * Does nothing yet.
     *
     * @param numbersInUse those of the regions that exist, and a last one above all that have ever existed
     */
    Purge(RocksDatabase database, Supplier<SortedSet<Long>> numbersInUse) {
        this.database = database;
        this.numbersInUse = numbersInUse;
    }

    /** Begins a run, unless one is about to begin. */
    void request() {
        runs.execute(this::run);
    }

    private void run() {
        try {
            long from = RegionTable.NUMBER + 1;
            for (long used : numbersInUse.get()) {
                if (from < used) {
                    purge(Region.between(database, from, used));
                }
                from = used + 1;
            }
        } catch (CancellationException closed) {
            // The next start goes on.
        } catch (StorageException e) {
            LOG.warn("could not free the space of deleted replicas, the next start will cause={}", e.getMessage());
        }
    }

    private void purge(Region gap) {
        try {
            if (gap.fileBytes() >= MIN_BYTES) {
                merge.run(gap);
            }
        } finally {
            gap.release();
        }
    }

    /** Returns when the database is no longer used. */
    void stop() {
        merge.stop();
        runs.close();
    }
}
