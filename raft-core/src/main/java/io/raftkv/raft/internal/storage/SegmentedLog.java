package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The log on disk, as a list of {@link Segment}s. Appended entries wait in memory until {@link #sync}, which writes all
 * of them at once and fsyncs the file once (group commit).
 *
 * <p>Used by one thread. After a method has thrown an {@link IOException}, the log must not be used again.
 */
final class SegmentedLog implements AutoCloseable {
    private static final long LEAST_SEGMENT_BYTES = 64 << 10;
    private static final int READ_CHUNK_BYTES = 1 << 20;
    private static final long LEAST_BYTES_FREED = 4 << 20;

    private final Disk disk;
    private final Identity identity;
    private final StorageOptions options;
    private final FreeSpace freeSpace;
    private final ReadBuffer memory = new ReadBuffer();
    private final AppendBuffer staged = new AppendBuffer();
    private final LogSummary summary = new LogSummary();
    private final SegmentList segments;

    /** Everything up to here has been fsynced. */
    private long durableIndex;

    /**
     * Bytes written since the last sync. Each sync frees twice as many bytes of discarded segments, so these never
     * accumulate.
     */
    private long writtenBytes;

    /**
     * Opens and recovers the log. On return, everything that was found is durable.
     *
     * @param freeSpace is informed of the log's growth
     */
    SegmentedLog(Disk disk, Identity identity, StorageOptions options, FreeSpace freeSpace) throws IOException {
        this.disk = disk;
        this.identity = identity;
        this.options = options;
        this.freeSpace = freeSpace;
        this.segments = new SegmentList(disk, identity, options, staged, memory);
        LogRecovery.run(disk, identity, segments, memory, summary);
        this.durableIndex = lastIndex();
    }

    /** Creates an empty log; durable on return. */
    static void create(Disk disk, Identity identity) throws IOException {
        disk.createDirectory(Segment.DIRECTORY);
        Segment.create(disk, identity, 1).close();
    }

    /** A description of the log, including entries that are not written yet. */
    LogSummary summary() {
        return summary;
    }

    /** The size of the log on disk. */
    LogSize size() {
        return segments.size();
    }

    /** Appends an entry. Not durable before {@link #sync}; the payload must not change until then. */
    void append(LogEntry entry) throws IOException {
        if (entry.index() != lastIndex() + 1 || entry.term() < summary.lastTerm()) {
            throw Invariants.violation("entry " + entry.position() + " cannot follow entry " + lastPosition());
        }
        if (entry.payload().remaining() > Frame.MAX_PAYLOAD_BYTES) {
            throw Invariants.violation(
                    "entry " + entry.index() + " has " + entry.payload().remaining()
                            + " bytes of payload, more than the limit of " + Frame.MAX_PAYLOAD_BYTES);
        }
        int frameBytes = Frame.sizeOf(entry);
        if (!segments.last().hasRoomFor(frameBytes, options) || mustEndSegmentEarly()) {
            beginNextSegment();
        }
        if (!staged.hasRoomFor(entry)) {
            flush();
        }
        var segment = segments.last();
        staged.add(entry, segment.salt(), segment.end(), durableIndex);
        segment.place(frameBytes);
        summary.append(entry.term());
        if (entry.type() == EntryType.CONFIGURATION) {
            summary.noteConfiguration(entry.payload());
        }
    }

    /** Only a finished segment can be deleted, and the unfinished ones of many logs would not fit into the reserve. */
    private boolean mustEndSegmentEarly() {
        return segments.last().end() >= Math.max(LEAST_SEGMENT_BYTES, options.segmentBytes() / 32)
                && freeSpace.isInReserve();
    }

    /** Returns when all entries survive a power loss. Also takes a step of repacking, and one of freeing. */
    void sync() throws IOException {
        flush();
        if (durableIndex < lastIndex()) {
            segments.last().force();
            durableIndex = lastIndex();
        }
        segments.repack();
        segments.free(Math.max(LEAST_BYTES_FREED, 2 * writtenBytes));
        writtenBytes = 0;
    }

    /** Whether more calls of {@link #sync} would in the end free disk space even if nothing is written. */
    boolean hasMoreToFree() {
        return segments.hasMoreToFree();
    }

    /**
     * Deletes the entry at {@code fromIndex} and all later ones; durable on return. After a crash during this call, the
     * log has at least all entries before {@code fromIndex}.
     */
    void truncate(long fromIndex) throws IOException {
        Invariants.check(
                fromIndex >= firstIndex() && fromIndex <= lastIndex() + 1,
                () -> "the log has entries " + firstIndex() + " to " + lastIndex() + ", so it cannot be truncated from "
                        + fromIndex);
        if (fromIndex > lastIndex()) {
            return;
        }
        sync(); // if recovery finds the marker, it relies on all remaining entries being durable
        TruncationMarker.write(disk, fromIndex);
        segments.deleteFrom(fromIndex);
        segments.replaceTail(fromIndex, fromIndex - 1);
        TruncationMarker.remove(disk);
        summary.truncate(fromIndex);
        durableIndex = lastIndex();
    }

    /**
     * Discards the entries up to the end of the snapshot; durable on return. Segments without other entries are deleted
     * later, step by step, by calls of {@link #sync}, or by recovery.
     */
    void compact(SnapshotMetadata snapshot) throws IOException {
        var lastIncluded = snapshot.lastIncluded();
        Invariants.check(
                lastIncluded.index() >= firstIndex() - 1
                        && lastIncluded.index() <= lastIndex()
                        && lastIncluded.term() == summary.termAt(lastIncluded.index()),
                () -> "a snapshot that ends at " + lastIncluded + " does not match the log, which begins after "
                        + summary.snapshot().lastIncluded() + " and ends at " + lastPosition());
        if (durableIndex < lastIncluded.index()) {
            sync(); // recovery concludes from the snapshot that everything before its end was durable
        }
        new LogStart(LogStart.Stage.SETTLED, snapshot).write(disk, identity);
        segments.forgetUpTo(lastIncluded.index());
        summary.compact(snapshot);
    }

    /** Discards all entries, so that the log begins after the snapshot. Durable on return, see {@link LogReset}. */
    void reset(SnapshotMetadata snapshot) throws IOException {
        long lastIncludedIndex = snapshot.lastIncluded().index();
        Invariants.check(
                lastIncludedIndex >= firstIndex() - 1,
                () -> "the log begins with entry " + firstIndex()
                        + ", so it cannot be replaced by one that begins after entry " + lastIncludedIndex);
        staged.take();
        segments.stopRepacking();
        segments.close();
        LogReset.run(disk, identity, snapshot);
        segments.add(Segment.open(disk, identity, lastIncludedIndex + 1));
        summary.reset(snapshot);
        durableIndex = lastIncludedIndex;
    }

    /**
     * The entries from {@code fromIndex} to {@code lastIndex}, or to the end of the log.
     *
     * @param maxBytes limit for the entries returned, counted as in {@link LogEntry#sizeInBytes()}; the first entry is
     *     always returned
     * @return empty if the entry at {@code fromIndex} is not in the log
     */
    List<LogEntry> read(long fromIndex, long lastIndex, long maxBytes) throws IOException {
        var entries = new ArrayList<LogEntry>();
        long to = Math.min(lastIndex, lastIndex());
        if (fromIndex > to || fromIndex < firstIndex()) {
            return entries;
        }
        if (to > durableIndex) {
            flush();
        }
        long bytes = 0;
        long next = fromIndex;
        for (var segment : segments.from(fromIndex)) {
            if (next > to) {
                break;
            }
            var reader = segment.readerAt(next, memory, chunkFor(maxBytes - bytes));
            while (true) {
                bytes += reader.entryBytes();
                if (bytes > maxBytes && !entries.isEmpty()) {
                    return entries;
                }
                entries.add(reader.entry());
                next++;
                if (next > Math.min(to, segment.lastIndex())) {
                    break;
                }
                segment.advance(reader);
            }
        }
        return entries;
    }

    @Override
    public void close() throws IOException {
        segments.close();
    }

    /** Writes the waiting entries without fsyncing them, if they have at least this many bytes. */
    void flushFrom(long bytes) throws IOException {
        if (staged.bytes() >= bytes) {
            flush();
        }
    }

    /** Writes the waiting entries without fsyncing them. */
    private void flush() throws IOException {
        if (staged.bytes() > 0) {
            var segment = segments.last();
            long allocatedBefore = segment.allocatedTo();
            writtenBytes += staged.bytes();
            segment.write(staged.take(), options);
            freeSpace.grown(segment.allocatedTo() - allocatedBefore);
        }
    }

    private void beginNextSegment() throws IOException {
        flush();
        segments.beginNext();
        durableIndex = lastIndex();
    }

    /** Index of the first entry, or of the next one if the log is empty. */
    private long firstIndex() {
        return summary.snapshot().lastIncluded().index() + 1;
    }

    private long lastIndex() {
        return summary.lastIndex();
    }

    private LogPosition lastPosition() {
        return new LogPosition(lastIndex(), summary.lastTerm());
    }

    private static int chunkFor(long maxBytes) {
        return Math.clamp(maxBytes, 0, READ_CHUNK_BYTES);
    }
}
