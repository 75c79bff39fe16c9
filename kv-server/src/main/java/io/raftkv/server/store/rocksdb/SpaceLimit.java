package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Prevents RocksDB from using the last disk space for merging files, because the Raft log needs it. A merge writes its
 * result before it deletes its input. RocksDB compares the size of a merge with a limit for the store's files, not with
 * the free disk space, so this class regularly adapts the limit: see {@link #follow}.
 */
final class SpaceLimit implements AutoCloseable {
    /** The space that a merge leaves free: the log's reserve, and a flush. */
    static final long LEFT_FREE_BYTES = 96L << 20;

    /** Below this free space merges may have to wait, so the number of unmerged files must not block writes. */
    static final long SCARCE_BYTES = 1L << 30;

    /**
     * Added to the limit, because RocksDB stops permanently if a flush reaches it, which must not happen between two
     * checks of the disk.
     */
    private static final long OUT_OF_REACH_BYTES = 1L << 40;

    private final SstFileManager files;

    /** The number of merges for which the limit is lifted. */
    private int lifted;

    SpaceLimit() {
        try {
            files = new SstFileManager(Env.getDefault());
        } catch (RocksDBException e) {
            throw new StorageException("RocksDB cannot track the size of its files: " + e, e);
        }
        files.setCompactionBufferSize(LEFT_FREE_BYTES + OUT_OF_REACH_BYTES);
    }

    void applyTo(DBOptions options) {
        options.setSstFileManager(files);
    }

    /**
     * Adapts the limit to the free space on the disk of {@code directory}. Must be called about once a second.
     *
     * <p>While space is scarce, merges get only half of what is free beyond {@link #LEFT_FREE_BYTES}. The other half is for the log,
     * which RocksDB does not see growing, and for the writes that are admitted while a merge runs.
     *
     * @return whether there is so little space that merges may have to wait
     */
    synchronized boolean follow(Path directory) {
        long free = freeBytes(directory);
        boolean isScarce = free < SCARCE_BYTES;
        if (lifted == 0) {
            long forWrites = isScarce ? Math.max(0, free - LEFT_FREE_BYTES) / 2 : 0;
            files.setMaxAllowedSpaceUsage(files.getTotalSize() + free - forWrites + OUT_OF_REACH_BYTES);
        }
        return isScarce;
    }

    /** Removes the limit until {@link #restore}, for a merge whose result is known to fit. */
    synchronized void lift() {
        lifted++;
        files.setMaxAllowedSpaceUsage(0);
    }

    synchronized void restore(Path directory) {
        lifted--;
        follow(directory);
    }

    static long freeBytes(Path directory) {
        try {
            return NioDisk.usableBytes(directory);
        } catch (IOException e) {
            throw new StorageException.Inaccessible(
                    "cannot read the free space on the disk of " + directory + ": " + FileTrouble.reason(e)
                            + "; check the disk",
                    e);
        }
    }

    @Override
    public void close() {
        files.close();
    }
}
