package io.raftkv.server.store.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Empties level 0 of a shared database in steps that fit on a nearly full disk. Flushed files have the data of all regions, so
 * merging them as usual would rewrite all regions at once. This splits the oldest ones into small files in level 1, and frees
 * space there by moving these to level 2, one at a time. RocksDB must not begin merges of its own meanwhile.
 *
 * @param checkNotStopped throws to end the work
 */
record Separation(RocksDatabase database, ColumnFamilyHandle family, Runnable checkNotStopped) {
    /** A small file has a narrow range of keys, and so overlaps little in the next level. */
    private static final long FILE_BYTES = 2 << 20;

    private static final long BETWEEN_LOOKS_NANOS = 50_000_000;

    /** Returns false if the disk has too little space. */
    boolean run() throws RocksDBException {
        while (database.db().getLongProperty("rocksdb.num-running-compactions") > 0) {
            checkNotStopped.run();
            LockSupport.parkNanos(BETWEEN_LOOKS_NANOS);
        }
        for (var flushed = files(0); !flushed.isEmpty(); flushed = files(0)) {
            if (sizeOf(files(1)) + sizeOf(flushed) > capacity()) {
                emptyLevelOne();
            }
            long bytes = sizeOf(files(1));
            var oldest = new ArrayList<SstFileMetaData>();
            for (var file : flushed.reversed()) {
                if (!oldest.isEmpty() && bytes + file.size() > capacity()) {
                    break;
                }
                bytes += file.size();
                oldest.add(file);
            }
            if (!FullMerge.hasSpace(database, bytes)) {
                return false;
            }
            merge(oldest, 1);
        }
        return true;
    }

    /** Leaves the files that overlap too much. */
    private void emptyLevelOne() throws RocksDBException {
        for (var file : files(1)) {
            var overlapped =
                    files(2).stream().filter(other -> overlap(file, other)).toList();
            boolean isStillThere =
                    files(1).stream().anyMatch(other -> other.fileName().equals(file.fileName()));
            if (isStillThere && file.size() + sizeOf(overlapped) <= capacity()) {
                merge(List.of(file), 2);
            }
        }
    }

    /** RocksDB adds the overlapping files of that level. */
    private void merge(List<SstFileMetaData> files, int level) throws RocksDBException {
        checkNotStopped.run();
        database.limit().lift();
        try (var options = new CompactionOptions()
                .setCompression(CompressionType.LZ4_COMPRESSION)
                .setOutputFileSizeLimit(FILE_BYTES)) {
            database.db()
                    .compactFiles(
                            options,
                            family,
                            files.stream().map(SstFileMetaData::fileName).toList(),
                            level,
                            0,
                            null);
        } finally {
            database.limit().restore(database.directory());
        }
    }

    /** Leaves a quarter for what is written meanwhile. */
    private long capacity() {
        return (SpaceLimit.freeBytes(database.directory()) - FullMerge.LEFT_FREE_BYTES) / 4 * 3;
    }

    /** In level 0, the newest first. */
    private List<SstFileMetaData> files(int level) {
        return database.db().getColumnFamilyMetaData(family).levels().get(level).files();
    }

    private static long sizeOf(List<SstFileMetaData> files) {
        return files.stream().mapToLong(SstFileMetaData::size).sum();
    }

    private static boolean overlap(SstFileMetaData one, SstFileMetaData other) {
        return Arrays.compareUnsigned(one.smallestKey(), other.largestKey()) <= 0
                && Arrays.compareUnsigned(other.smallestKey(), one.largestKey()) <= 0;
    }
}
