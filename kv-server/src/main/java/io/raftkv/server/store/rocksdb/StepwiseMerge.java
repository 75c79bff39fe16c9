package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Merges the files of one column family downwards, one range of keys at a time. Each step reserves the size of its input, and
 * deletes that input before the next one begins. A file that overlaps too much is split first, so a step needs little more than the
 * size of one file, however large the store is. No other merge may run meanwhile.
 *
 * @param isUrgent whether the merge is to free space. Otherwise it takes no space that would make the server refuse writes
 * @param beforeStep throws to end the work
 */
record StepwiseMerge(RocksDatabase database, ColumnFamilyHandle family, boolean isUrgent, Runnable beforeStep) {
    private static final long MIB = 1 << 20;
    private static final long FILE_BYTES = 8 * MIB;

    /** Smaller steps would rewrite the files at their ends too often. */
    private static final long SMALL_STEP_BYTES = 4 * FILE_BYTES;

    /** The log accepts deletions while so much more than {@link DiskBudget#LEFT_FREE_BYTES} is free. */
    private static final long DELETION_BYTES = 14 * MIB;

    /** A step cannot be interrupted. */
    private static final long LARGE_STEP_BYTES = 256 * MIB;

    /** What an entry takes in a file besides its key and value. */
    private static final int ENTRY_BYTES = 16;

    private static final int CURSOR_MILLIS = 500;
    private static final int DUE_FLUSHES = 4;
    private static final long FIRST_LEVEL_BYTES = 16 * MIB;
    private static final int LEVEL_RATIO = 8;
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;

    /** Merges {@code inputs} with the files that they overlap in level {@code target}. */
    private record Step(List<SstFileMetaData> inputs, int target, List<SstFileMetaData> overlapped) {
        static Step alone(List<SstFileMetaData> inputs, int target) {
            return new Step(inputs, target, List.of());
        }

        long bytes() {
            return sizeOf(inputs) + sizeOf(overlapped);
        }
    }

    static StepwiseMerge besideWrites(RocksDatabase database, ColumnFamilyHandle family, Runnable beforeStep) {
        return new StepwiseMerge(database, family, false, beforeStep);
    }

    /** Empties the levels that have grown too large. Returns false if the disk has too little space. */
    boolean mergeDueLevels() {
        var levels = levels();
        var flushed = levels.getFirst();
        if ((flushed.size() >= DUE_FLUSHES || sizeOf(flushed) > SMALL_STEP_BYTES)
                && !emptyLevelZero(database.db().getLatestSequenceNumber())) {
            return false;
        }
        long maxBytes = FIRST_LEVEL_BYTES;
        for (int level = 1; level < levels.size() - 2; level++, maxBytes *= LEVEL_RATIO) {
            if (sizeOf(levels.get(level)) > maxBytes && !moveDown(level, any -> true)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Merges what was written to a region up to a sequence number into the last level, which drops all that is deleted.
     *
     * @return false if the disk has too little space
     */
    boolean mergeAll(Region region, long sequence) {
        int last = levels().size() - 1;
        boolean fits = emptyLevelZero(sequence);
        for (int level = 1; fits && level < last; level++) {
            fits = moveDown(level, region::mayBeIn);
        }
        // A view may have kept deleted data during an earlier merge, and RocksDB moves files there unchanged.
        return fits && moveDown(last, database.hasTombstones(family).and(region::mayBeIn));
    }

    /** These files overlap each other, so the oldest must go first. RocksDB can split them only on their way to level 1. */
    private boolean emptyLevelZero(long sequence) {
        while (true) {
            beforeStep.run();
            var levels = levels();
            var files = levels.getFirst().reversed().stream()
                    .filter(file -> file.smallestSeqno() <= sequence)
                    .toList();
            if (files.isEmpty()) {
                return true;
            }
            var step = longestStep(levels, 0, files);
            if (step.bytes() > preferredBytes() && !levels.get(1).isEmpty()) {
                if (!moveDown(1, any -> true)) {
                    return false;
                }
                continue;
            }
            var oldest = longestStep(levels.subList(0, 2), 0, files);
            boolean isDirect = step.bytes() <= preferredBytes()
                    && step.inputs().size() >= oldest.inputs().size();
            if (!run(isDirect ? step : oldest, FILE_BYTES) && !runIfLiveDataFit(plan(levels, 0, files))) {
                return false;
            }
        }
    }

    /** Goes through a level in the order of its keys. The files of the last level are rewritten in their place. */
    private boolean moveDown(int level, Predicate<SstFileMetaData> isWanted) {
        byte[] done = null;
        byte[] splitUpTo = null;
        int splits = 0;
        while (true) {
            beforeStep.run();
            var levels = levels();
            var files = nextRun(levels.get(level), done, isWanted);
            if (files.isEmpty()) {
                return true;
            }
            var step = longestStep(levels, level, files);
            var first = files.getFirst();
            // Counts the attempts to split it that had no effect.
            splits = Arrays.equals(first.largestKey(), splitUpTo) ? splits + 1 : 0;
            if (step.bytes() > preferredBytes() && step.overlapped().size() > 1 && splits < 2) {
                splitUpTo = first.largestKey();
                // RocksDB sees a file's size one block late, so one with few blocks can only be split at each key.
                if (run(Step.alone(List.of(first), level), splits == 0 ? first.size() / 4 : 1)) {
                    continue;
                }
            }
            if (!run(step, FILE_BYTES) && !runIfLiveDataFit(step)) {
                return false;
            }
            done = step.inputs().getLast().largestKey();
        }
    }

    private static List<SstFileMetaData> nextRun(
            List<SstFileMetaData> level, byte @Nullable [] done, Predicate<SstFileMetaData> isWanted) {
        return level.stream()
                .dropWhile(
                        file -> (done != null && ORDER.compare(file.largestKey(), done) <= 0) || !isWanted.test(file))
                .takeWhile(isWanted)
                .toList();
    }

    /** Takes the first of the files, and further ones as long as the step stays small or they add almost nothing to it. */
    private Step longestStep(List<List<SstFileMetaData>> levels, int level, List<SstFileMetaData> files) {
        var step = plan(levels, level, files.subList(0, 1));
        long maxBytes = Math.max(preferredBytes(), step.overlapped().size() > 1 ? 0 : step.bytes() + MIB);
        for (int count = 2; count <= files.size(); count++) {
            var longer = plan(levels, level, files.subList(0, count));
            if (longer.bytes() > maxBytes) {
                break;
            }
            step = longer;
        }
        return step;
    }

    /** The files sink to the first level in which they overlap others, but stay apart if those are much larger. */
    private static Step plan(List<List<SstFileMetaData>> levels, int level, List<SstFileMetaData> inputs) {
        for (int lower = level + 1; lower < levels.size(); lower++) {
            var overlapped = overlapping(levels.get(lower), inputs);
            if (!overlapped.isEmpty()) {
                boolean staysApart = lower > level + 1 && sizeOf(overlapped) > LEVEL_RATIO * sizeOf(inputs);
                return staysApart ? Step.alone(inputs, level + 1) : new Step(inputs, lower, overlapped);
            }
        }
        return Step.alone(inputs, levels.size() - 1);
    }

    /** Half of the room for puts, because a step counts twice towards its end: as promised, and as written. */
    private long bytesBesideWrites() {
        return (database.budget().bytesForNewData() - StorageOptions.DEFAULTS.reserveBytes() - 2 * MIB) / 2;
    }

    private long maxBytes() {
        long fitting = database.budget().availableBytes() - DiskBudget.LEFT_FREE_BYTES;
        long besideWrites = bytesBesideWrites();
        long least = Math.min(fitting, MIB);
        if (database.keepsReplacedFiles()) { // a step frees nothing yet
            return Math.max(besideWrites, least);
        }
        if (isUrgent) {
            return fitting;
        }
        // Puts that are refused anyway leave all but the room for deletions.
        return Math.max(besideWrites > 0 ? besideWrites : fitting - DELETION_BYTES, least);
    }

    /** Only a step that cannot be smaller takes the room for deletions and renewals. */
    private long preferredBytes() {
        long maxBytes = maxBytes();
        long gentle = isUrgent ? Math.max(maxBytes - DELETION_BYTES, maxBytes / 2) : maxBytes;
        return Math.min(gentle, Math.clamp(bytesBesideWrites(), SMALL_STEP_BYTES, LARGE_STEP_BYTES));
    }

    private boolean run(Step step, long fileBytes) {
        return step.bytes() <= maxBytes() && run(step, fileBytes, step.bytes());
    }

    /** The last resort if other programs have taken the headroom: a step writes only what is not deleted. */
    private boolean runIfLiveDataFit(Step step) {
        var files = Stream.concat(step.inputs().stream(), step.overlapped().stream())
                .toList();
        if (!isUrgent || !dropsAllDeletedData(step, files)) {
            return false;
        }
        long bytes = files.stream()
                .filter(database.hasTombstones(family))
                .mapToLong(StepwiseMerge::tombstoneBytes)
                .sum();
        byte[] last = lastKey(files);
        long maxBytes = maxBytes();
        try (var options = new ReadOptions().setFillCache(false);
                var entries = database.db().newIterator(family, options)) {
            for (entries.seek(firstKey(files));
                    entries.isValid() && ORDER.compare(entries.key(), last) <= 0 && bytes <= maxBytes;
                    entries.next()) {
                bytes += entries.key().length + entries.value().length + ENTRY_BYTES;
            }
            entries.status();
        } catch (RocksDBException e) {
            throw database.failed("read", e);
        }
        return bytes <= maxBytes && run(step, FILE_BYTES, bytes);
    }

    /** RocksDB may not have counted the entries of a file yet. */
    private static long tombstoneBytes(SstFileMetaData file) {
        long estimate = file.numDeletions() * (file.largestKey().length + ENTRY_BYTES);
        return estimate == 0 ? file.size() : Math.min(file.size(), estimate);
    }

    /** Not if a view still needs them, or if their tombstones are in memory or in a file that is not part of the step. */
    private boolean dropsAllDeletedData(Step step, List<SstFileMetaData> files) {
        var names = namesOf(files);
        return database.sum("rocksdb.num-snapshots") == 0
                && database.unflushedTombstones(family) == 0
                && levels().subList(0, step.target()).stream()
                        .flatMap(level -> overlapping(level, files).stream())
                        .filter(file -> !names.contains(file.fileName()))
                        .noneMatch(database.hasTombstones(family));
    }

    @SuppressWarnings("try") // the claim is only held
    private boolean run(Step step, long fileBytes, long neededBytes) {
        var names = namesOf(step.inputs());
        try (var _ = database.budget().reserve("a merge", neededBytes);
                var options = new CompactionOptions()
                        .setCompression(CompressionType.LZ4_COMPRESSION)
                        .setOutputFileSizeLimit(fileBytes)) {
            database.db().compactFiles(options, family, names, step.target(), 0, null);
        } catch (StorageException.NoSpace full) {
            return false;
        } catch (RocksDBException e) {
            // Erasing a region deletes files at any time.
            var existing = levels().stream().flatMap(List::stream).map(SstFileMetaData::fileName);
            if (existing.toList().containsAll(names)) {
                throw database.failed("merge", e);
            }
            return false;
        }
        // Most cursors that were open meanwhile release the input soon.
        for (int millis = 0; isUrgent && millis < CURSOR_MILLIS && database.hasReplacedFiles(); millis++) {
            LockSupport.parkNanos(1_000_000);
        }
        database.merges().measure();
        return true;
    }

    /** In level 0, the newest file is first. */
    private List<List<SstFileMetaData>> levels() {
        return database.db().getColumnFamilyMetaData(family).levels().stream()
                .map(LevelMetaData::files)
                .toList();
    }

    private static List<SstFileMetaData> overlapping(List<SstFileMetaData> level, List<SstFileMetaData> files) {
        byte[] first = firstKey(files);
        byte[] last = lastKey(files);
        return level.stream()
                .filter(file ->
                        ORDER.compare(file.smallestKey(), last) <= 0 && ORDER.compare(first, file.largestKey()) <= 0)
                .toList();
    }

    private static List<String> namesOf(List<SstFileMetaData> files) {
        return files.stream().map(SstFileMetaData::fileName).toList();
    }

    private static byte[] firstKey(List<SstFileMetaData> files) {
        return files.stream().map(SstFileMetaData::smallestKey).min(ORDER).orElseThrow();
    }

    private static byte[] lastKey(List<SstFileMetaData> files) {
        return files.stream().map(SstFileMetaData::largestKey).max(ORDER).orElseThrow();
    }

    private static long sizeOf(List<SstFileMetaData> files) {
        return files.stream().mapToLong(SstFileMetaData::size).sum();
    }
}
