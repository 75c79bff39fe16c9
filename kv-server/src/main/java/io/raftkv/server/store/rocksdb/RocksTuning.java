package io.raftkv.server.store.rocksdb;

import io.raftkv.server.store.ProcessLimits;
import io.raftkv.server.store.Space;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteBufferManager;

/**
 * RocksDB's settings, chosen for little memory, few threads and steady latency on a small machine. One cache
 * contains data blocks, indexes and filters. The write buffers of all column families count towards
 * its size, so it limits the native memory of the entire store.
 *
 * <p>Indexes and filters are divided into small partitions. Complete ones have several hundred KiB per file. They would
 * not fit into the part of a cache shard that the write buffers leave free, and almost every seek would read them from
 * disk again.
 *
 * <p>Merging eight new files at a time instead of four makes reads search more files, and puts no faster. Larger write
 * buffers, universal compaction and no compression gain nothing either.
 */
final class RocksTuning implements AutoCloseable {
    /** Small, because the page cache has the same blocks, and uses only memory that is free. A larger one gains little. */
    private static final long CACHE_BYTES = 64L << 20;

    /** This part of the cache is for indexes and for blocks that were used twice, so that a backup does not displace them. */
    private static final double PROTECTED_SHARE = 0.5;

    /** The size of the level into which flushed files are merged: RocksDB's default. */
    private static final long BASE_LEVEL_BYTES = 256L << 20;

    private static final long SMALL_BASE_LEVEL_BYTES = 16L << 20;

    private static final int CACHE_SHARD_BITS = 2;
    private static final long WRITE_BUFFER_BYTES = 32L << 20;

    /** For a disk that is nearly full, on which the buffers and the files that they become both need headroom. */
    private static final long SMALL_WRITE_BUFFER_BYTES = 8L << 20;

    /** RocksDB's default, 1 MiB for each column family, would make a small store appear much larger than it is. */
    private static final long WRITE_BUFFER_STEP_BYTES = 64L << 10;

    /** Smaller than RocksDB's 64 MiB, so that a merge needs less free space, and less memory for an index of long keys. */
    private static final long SMALL_FILE_BYTES = 16L << 20;

    /**
     * The format of RocksDB 10.10, which earlier releases use. During a rolling upgrade, they receive our tables in snapshots, so the
     * format must not follow RocksDB's default.
     */
    private static final int TABLE_FORMAT = 6;

    /** In any format, RocksDB 11 marks an index of evenly spaced keys, such as revisions. RocksDB 10 takes that mark for damage. */
    private static final double NO_UNIFORM_MARKS = -1;

    /**
     * A file is merged into the next level at once if it has so many tombstones among {@link #TOMBSTONE_WINDOW} consecutive entries.
     * Scattered updates leave about one for each live version, which is not worth a merge.
     */
    static final int TOMBSTONE_RUN = 384;

    private static final int TOMBSTONE_WINDOW = 512;

    /** Leases and sessions delete records all the time. If one move of a cursor passes so many in memory, RocksDB flushes them. */
    private static final int SKIPPED_RECORDS_PER_FLUSH = 4_096;

    static final int BLOCK_BYTES = 4 << 10;

    /** A longer key may have a block to itself, and is then repeated on both levels of the index. */
    static final int LONG_KEY_BYTES = BLOCK_BYTES / 2;

    /**
     * Applies once the indexes repeat so many bytes of keys. Writing a file needs about ten times the memory of such keys, and each
     * reader of the file holds them once more.
     */
    static final long LONG_KEY_BYTES_PER_FLUSH = 4L << 20;

    /** RocksDB would keep such a transaction in its write buffer until the next one is written, and so hold both. */
    static final long LARGE_WRITE_BYTES = 2 * WRITE_BUFFER_BYTES;

    private static final int BLOOM_BITS_PER_KEY = 10;
    private static final int BACKGROUND_JOBS = 2;
    private static final long SYNC_EVERY_BYTES = 1L << 20;

    /** For RocksDB's own log, and for its list of files unless that needs more. A full disk must last however long they grow. */
    private static final long METADATA_FILE_BYTES = 1L << 20;

    private final LRUCache cache =
            new LRUCache(CACHE_BYTES, CACHE_SHARD_BITS, /* strictCapacityLimit= */ false, PROTECTED_SHARE);
    private final WriteBufferManager writeBuffers = new WriteBufferManager(WRITE_BUFFER_BYTES, cache);
    private final BloomFilter bloomFilter = new BloomFilter(BLOOM_BITS_PER_KEY);
    private final DBOptions dbOptions = new DBOptions()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setAtomicFlush(true)
            .setAvoidFlushDuringShutdown(true) // the store flushes before closing, unless it was replaced
            .setWriteBufferManager(writeBuffers)
            .setMaxBackgroundJobs(BACKGROUND_JOBS)
            .setMaxOpenFiles(ProcessLimits.databaseFiles())
            .setAllowFAllocate(false) // would briefly take 70 MiB for each merged file, even the last ones of the disk
            .setBytesPerSync(SYNC_EVERY_BYTES)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setKeepLogFileNum(2)
            .setMaxLogFileSize(METADATA_FILE_BYTES)
            .setMaxManifestFileSize(METADATA_FILE_BYTES);
    private final ColumnFamilyOptions familyOptions = withNamedSettings()
            .setTargetFileSizeBase(SMALL_FILE_BYTES)
            .setArenaBlockSize(WRITE_BUFFER_STEP_BYTES)
            .setMaxWriteBufferNumber(2)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setLevelCompactionDynamicLevelBytes(true)
            .setTableFormatConfig(tables(/* pinsIndexes= */ false));

    private final List<ColumnFamilyOptions> ofSpaces = new ArrayList<>();

    /** @param spaceIsScarce as for {@link #forSpace} */
    RocksTuning(boolean spaceIsScarce) {
        familyOptions.setWriteBufferSize(writeBufferBytes(spaceIsScarce)).setDisableAutoCompactions(spaceIsScarce);
    }

    /**
     * The settings for a database that many stores share. Their threads commit small transactions, which one thread
     * inserts faster than it can wake the others to help. A waiting thread sleeps, because the processor is needed.
     */
    static RocksTuning shared(boolean spaceIsScarce) {
        var tuning = new RocksTuning(spaceIsScarce);
        tuning.dbOptions.setAllowConcurrentMemtableWrite(false).setEnableWriteThreadAdaptiveYield(false);
        // A merged file has only one region, so the space of a store can be freed without extra disk space for its
        // neighbors.
        try (var byRegion = new SstPartitionerFixedPrefixFactory(Long.BYTES)) {
            tuning.familyOptions.setSstPartitionerFactory(byRegion);
        }
        return tuning;
    }

    DBOptions dbOptions() {
        return dbOptions;
    }

    ColumnFamilyOptions familyOptions(Space space) {
        // No request reads the compacted events, and merging them early would rewrite the values between them.
        var options = space == Space.REVISIONS
                ? new ColumnFamilyOptions(familyOptions).setTableFormatConfig(tables(/* pinsIndexes= */ true))
                : mergingTombstones();
        ofSpaces.add(options);
        // Versions and events are looked up only if they exist, so their last level needs no filter.
        return options.setOptimizeFiltersForHits(space != Space.META);
    }

    /** Pinning saves lookups in the cache. But with keys longer than a block, even the top level of an index is as large as all keys. */
    private BlockBasedTableConfig tables(boolean pinsIndexes) {
        return new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT)
                .setUniformCvThreshold(NO_UNIFORM_MARKS)
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(bloomFilter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(pinsIndexes)
                .setPinL0FilterAndIndexBlocksInCache(pinsIndexes);
    }

    /** Java's API has this setting only in {@link Options}. */
    private ColumnFamilyOptions mergingTombstones() {
        try (var all = new Options(dbOptions, familyOptions);
                var runs = TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        TOMBSTONE_WINDOW, TOMBSTONE_RUN, 0)) {
            all.setTablePropertiesCollectorFactory(List.of(runs));
            return new ColumnFamilyOptions(all);
        }
    }

    /** Java's API has these settings only by name. */
    private static ColumnFamilyOptions withNamedSettings() {
        var named = new Properties();
        named.setProperty("memtable_op_scan_flush_trigger", Integer.toString(SKIPPED_RECORDS_PER_FLUSH));
        named.setProperty("target_file_size_is_upper_bound", "true"); // so that it includes the index
        return ColumnFamilyOptions.getColumnFamilyOptionsFromProps(named);
    }

    /**
     * The size of the level into which flushed keys are merged. Each merge rewrites that whole level, so it should be small if
     * the keys are only a few MiB of each flush. But if their values are with them, more levels only cause more merges.
     */
    static MutableColumnFamilyOptions forKeys(boolean keysAreASmallShare) {
        return MutableColumnFamilyOptions.builder()
                .setMaxBytesForLevelBase(keysAreASmallShare ? SMALL_BASE_LEVEL_BYTES : BASE_LEVEL_BYTES)
                .build();
    }

    static byte[] name(String family) {
        return family.getBytes(StandardCharsets.US_ASCII);
    }

    /** The size of the write buffers, and whether RocksDB merges files by itself; see {@link Merges}. */
    static MutableColumnFamilyOptions forSpace(boolean spaceIsScarce) {
        return MutableColumnFamilyOptions.builder()
                .setWriteBufferSize(writeBufferBytes(spaceIsScarce))
                .setDisableAutoCompactions(spaceIsScarce)
                .build();
    }

    private static long writeBufferBytes(boolean spaceIsScarce) {
        return spaceIsScarce ? SMALL_WRITE_BUFFER_BYTES : WRITE_BUFFER_BYTES;
    }

    @Override
    public void close() {
        ofSpaces.forEach(ColumnFamilyOptions::close);
        familyOptions.close();
        dbOptions.close();
        bloomFilter.close();
        writeBuffers.close();
        cache.close();
    }
}
