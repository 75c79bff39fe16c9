package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Decides who merges the files of one database, and claims its space in the {@link DiskBudget}. Thread-safe.
 *
 * <p>A merge writes its result before it deletes its input, and one of RocksDB's may have any size. So RocksDB merges only while the disk
 * has {@link #SCARCE_BYTES} available. Below that, its merges are aborted, and each merge is a {@link StepwiseMerge}. RocksDB then never
 * makes a write or a flush wait for a merge.
 */
final class Merges {
    static final long SCARCE_BYTES = 1L << 30;

    /** For the newer files that are merged into the largest one, and for writes since the last measurement. */
    private static final long MARGIN_BYTES = 4L << 20;

    private static final long BETWEEN_TRIES_NANOS = 50_000_000;

    private final RocksDatabase database;
    private final DiskBudget budget;
    private final DiskBudget.Claim writeBuffers;
    private final DiskBudget.Claim headroom;

    /** Shared by the merges that RocksDB runs on request, so that none begins just after the others were aborted. */
    private final ReadWriteLock requested = new ReentrantReadWriteLock();

    private final ReentrantLock stepwise = new ReentrantLock();

    private volatile boolean isScarce;
    private volatile long spareBytes = Long.MAX_VALUE;

    /** How much more than {@link #SCARCE_BYTES} RocksDB needs to merge again. Doubles with each abort, or that might be repeated for ever. */
    private long gapBytes = SCARCE_BYTES / 4;

    private long measuredFileBytes;
    private long largestFileBytes;

    /** @param isScarce what the database was opened for */
    Merges(RocksDatabase database, DiskBudget budget, boolean isScarce) {
        this.database = database;
        this.budget = budget;
        this.writeBuffers = budget.promise();
        this.headroom = budget.headroom();
        this.isScarce = isScarce;
    }

    boolean isScarce() {
        return isScarce;
    }

    /** See {@link io.raftkv.server.store.OrderedStore#spareBytes}. */
    long spareBytes() {
        return spareBytes;
    }

    /** Updates the claims, and takes the merges from RocksDB if space has become scarce. */
    synchronized void measure() {
        writeBuffers.set(database.sum("rocksdb.cur-size-all-mem-tables"));
        if (!isScarce && budget.availableBytes() < SCARCE_BYTES) {
            setScarce(true);
            if (database.sum("rocksdb.num-running-compactions") > 0) {
                gapBytes *= 2;
            }
            database.db().abortAllCompactions();
            requested.writeLock().lock();
            try {
                database.db().resumeAllCompactions();
            } finally {
                requested.writeLock().unlock();
            }
        }
        long largest = isScarce ? largestFileBytes() : 0;
        headroom.set(largest);
        spareBytes = isScarce
                ? budget.availableBytes() - largest - MARGIN_BYTES - DiskBudget.LEFT_FREE_BYTES
                : Long.MAX_VALUE;
    }

    /** The space with which every stepwise merge succeeds. */
    synchronized long largestStepBytes() {
        return largestFileBytes() + MARGIN_BYTES;
    }

    private long largestFileBytes() {
        long fileBytes = database.sum("rocksdb.live-sst-files-size");
        if (fileBytes != measuredFileBytes) {
            measuredFileBytes = fileBytes;
            largestFileBytes = database.db().getLiveFilesMetaData().stream()
                    .mapToLong(SstFileMetaData::size)
                    .max()
                    .orElse(0);
        }
        return largestFileBytes;
    }

    private synchronized void setScarce(boolean scarce) {
        try {
            for (ColumnFamilyHandle family : database.families()) {
                database.db().setOptions(family, RocksTuning.forSpace(scarce));
            }
        } catch (RocksDBException e) {
            throw database.failed("set up", e);
        }
        isScarce = scarce;
    }

    /**
     * While space is scarce, runs the merges that are due, unless another thread is merging. Returns them to RocksDB only afterwards,
     * or it would begin the one again that was too large.
     */
    void keepUp(Runnable checkNotStopped) {
        measure();
        if (!isScarce || !stepwise.tryLock()) {
            return;
        }
        try {
            boolean isInShape = true;
            for (ColumnFamilyHandle family : database.families()) {
                isInShape &= StepwiseMerge.besideWrites(database, family, checkNotStopped)
                        .mergeDueLevels();
            }
            if (isInShape && stepwise.getHoldCount() == 1) {
                returnMergesIfPlenty();
            }
        } finally {
            stepwise.unlock();
        }
    }

    private synchronized void returnMergesIfPlenty() {
        if (budget.availableBytes() >= SCARCE_BYTES + gapBytes) {
            setScarce(false);
            measure();
        }
    }

    /** Runs stepwise merges, with no other merge beside them. Returns false if they do, or if space is not scarce. */
    boolean stepwise(Runnable checkNotStopped, BooleanSupplier merges) {
        while (!stepwise.tryLock()) {
            checkNotStopped.run();
            LockSupport.parkNanos(BETWEEN_TRIES_NANOS);
        }
        try {
            measure(); // waits for an abort, which would end these merges, too
            return isScarce && merges.getAsBoolean();
        } finally {
            stepwise.unlock();
        }
    }

    /** Has RocksDB merge a range of keys. Returns false if space is or becomes scarce. */
    boolean mergeRange(
            ColumnFamilyHandle family, byte @Nullable [] first, byte @Nullable [] last, CompactRangeOptions options)
            throws RocksDBException {
        requested.readLock().lock();
        try {
            if (!isScarce) {
                database.db().compactRange(family, first, last, options);
            }
        } catch (RocksDBException e) {
            if (!isScarce) {
                throw e;
            }
        } finally {
            requested.readLock().unlock();
        }
        return !isScarce;
    }

    /** Ends the claims. */
    void close() {
        writeBuffers.close();
        headroom.close();
    }
}
