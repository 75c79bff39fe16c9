package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the whole log when the server starts, checks every frame, and decides what to do if a frame cannot be read: a
 * torn tail is discarded, and damage stops the server. It reads 1 MiB at a time; 1 GiB takes well below a second if the
 * disk is fast enough.
 */
final class LogRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);
    private static final int CHUNK_BYTES = 1 << 20;

    private final Disk disk;
    private final Identity identity;
    private final ReadBuffer memory;
    private final LogSummary summary;
    private final SegmentList segments;
    private SnapshotMetadata snapshot = SnapshotMetadata.NONE;

    /** The highest durable index found in the frames of the last segment. Everything up to here had been fsynced. */
    private long vouchedIndex;

    private LogRecovery(Disk disk, Identity identity, SegmentList segments, ReadBuffer memory, LogSummary summary) {
        this.disk = disk;
        this.identity = identity;
        this.segments = segments;
        this.memory = memory;
        this.summary = summary;
    }

    /**
     * Opens all segments. On return, everything that was found is durable.
     *
     * @param segments an empty list, which receives the segments, at least one
     * @param summary an empty summary, which receives the description of the log
     * @throws StorageException if entries that had been fsynced are missing or damaged
     */
    static void run(Disk disk, Identity identity, SegmentList segments, ReadBuffer memory, LogSummary summary)
            throws IOException {
        try {
            new LogRecovery(disk, identity, segments, memory, summary).run();
        } catch (IOException | RuntimeException | Error e) {
            segments.close();
            throw e;
        }
    }

    private void run() throws IOException {
        // A process that was killed may have created, renamed or deleted files without fsyncing the directory. Recovery
        // relies on the names found here, especially on that of a truncation marker, so it first makes them durable.
        disk.forceDirectory(Segment.DIRECTORY);
        NewFile.deleteLeftovers(disk, Segment.DIRECTORY);
        snapshot = findStart();
        long truncateFrom = TruncationMarker.read(disk, snapshot.lastIncluded().index());
        var kept = new LogFiles(disk, snapshot).deleteForgotten();
        while (kept.size() > 1 && kept.getLast() >= truncateFrom) {
            Segment.delete(disk, kept.removeLast());
        }
        beginAt(kept.getFirst());
        for (int i = 0; i < kept.size() - 1; i++) {
            readFinishedSegment(kept.get(i), kept.get(i + 1));
        }
        readLastSegment(kept.getLast(), truncateFrom);
        agreeWithSnapshot(kept.getFirst());
        makeTailDurable(truncateFrom);
    }

    /**
     * Data that can be read may exist only in the page cache. A killed process may not have fsynced it, and after a
     * failed fsync the system shows data that it will never write, however often it is fsynced. So the entries that no
     * frame proves to be durable are written again, to another file, before the server relies on them.
     */
    private void makeTailDurable(long truncateFrom) throws IOException {
        var last = segments.last();
        long lastIndex = last.lastIndex();
        boolean isClean =
                vouchedIndex >= lastIndex && !last.isOfEarlierFormat() && new TailScan(last, last.end()).isBlank();
        if (isClean) {
            last.force();
        } else {
            segments.replaceTail(Math.min(vouchedIndex, lastIndex) + 1, lastIndex);
        }
        if (truncateFrom != TruncationMarker.NONE) {
            TruncationMarker.remove(disk);
        }
    }

    private SnapshotMetadata findStart() throws IOException {
        var start = LogStart.read(disk, identity);
        if (start.stage() == LogStart.Stage.RESETTING) {
            LogReset.finish(disk, identity, start.snapshot());
        }
        return start.snapshot();
    }

    /**
     * The first segment may begin before the end of the snapshot. Those entries are read and checked like all others.
     */
    private void beginAt(long firstIndex) {
        boolean isRightBehind = firstIndex == snapshot.lastIncluded().index() + 1;
        summary.reset(
                isRightBehind
                        ? snapshot
                        : new SnapshotMetadata(new LogPosition(firstIndex - 1, 0), Configuration.NONE));
    }

    private void agreeWithSnapshot(long firstIndex) {
        var lastIncluded = snapshot.lastIncluded();
        if (firstIndex > lastIncluded.index()) {
            return;
        }
        long term = summary.termAt(lastIncluded.index());
        if (term != lastIncluded.term()) {
            throw StorageException.lostData("data directory " + disk.describe()
                    + " has files that do not belong together: entry " + lastIncluded.index() + " has term " + term
                    + " in the log, but term " + lastIncluded.term() + " in file " + LogStart.PATH);
        }
        summary.compact(snapshot);
    }

    /**
     * A segment was fsynced completely before the next one was created, so it must have all entries up to the next one.
     */
    private void readFinishedSegment(long firstIndex, long nextFirstIndex) throws IOException {
        var segment = readSegment(firstIndex, nextFirstIndex);
        if (summary.lastIndex() + 1 < nextFirstIndex) {
            throw damageAtEnd(
                    segment,
                    "everything before entry " + nextFirstIndex + ", where the next file begins, had been fsynced");
        }
    }

    private void readLastSegment(long firstIndex, long truncateFrom) throws IOException {
        vouchedIndex = firstIndex - 1;
        var segment = readSegment(firstIndex, truncateFrom);
        if (truncateFrom == TruncationMarker.NONE) {
            requireReachesSnapshot(segment);
            requireOnlyTornTail(segment);
        } else if (summary.lastIndex() + 1 < truncateFrom) {
            throw damageAtEnd(
                    segment, "only entries from " + truncateFrom + " on were being deleted when the server stopped");
        }
    }

    /** Reads the entries before {@code endIndex}, or fewer if one cannot be read. */
    private Segment readSegment(long firstIndex, long endIndex) throws IOException {
        if (firstIndex != summary.lastIndex() + 1) {
            throw LogFiles.missing(disk, summary.lastIndex() + 1, firstIndex);
        }
        var segment = Segment.open(disk, identity, firstIndex);
        segments.add(segment);
        var reader = segment.readerFromStart(memory, CHUNK_BYTES);
        while (summary.lastIndex() + 1 < endIndex && reader.next()) {
            requireSequence(segment, reader);
            summary.append(reader.term());
            noteConfiguration(segment, reader);
            segment.found(reader);
            vouchedIndex = Math.max(vouchedIndex, reader.durableIndex());
        }
        return segment;
    }

    /**
     * A frame with a correct checksum but the wrong index or term is not torn, so it must not be discarded as a torn
     * tail.
     */
    private void requireSequence(Segment segment, FrameReader reader) {
        if (reader.index() != summary.lastIndex() + 1 || reader.term() < summary.lastTerm()) {
            throw Segment.damage(
                    segment.where(),
                    reader.offset(),
                    summary.lastIndex() + 1,
                    "entry " + reader.index() + " of term " + reader.term()
                            + " is in its place, after an entry of term " + summary.lastTerm());
        }
    }

    private void noteConfiguration(Segment segment, FrameReader reader) {
        if (reader.type() != EntryType.CONFIGURATION
                || reader.index() <= snapshot.lastIncluded().index()) {
            return;
        }
        try {
            summary.noteConfiguration(reader.entry().payload());
        } catch (IllegalArgumentException e) {
            throw new StorageException(
                    segment.where() + " has a configuration that cannot be read, entry " + reader.index() + " at byte "
                            + reader.offset() + ": " + e.getMessage(),
                    e);
        }
    }

    /**
     * Before the snapshot was noted, the log had been fsynced up to the snapshot's last entry. So there can be no torn
     * tail before that entry.
     */
    private void requireReachesSnapshot(Segment segment) {
        if (summary.lastIndex() < snapshot.lastIncluded().index()) {
            throw damageAtEnd(
                    segment,
                    "file " + LogStart.PATH + " proves that everything up to entry "
                            + snapshot.lastIncluded().index() + " had been fsynced");
        }
    }

    /** After the last entry there may only be remains of a batch that was never fsynced. */
    private void requireOnlyTornTail(Segment segment) throws IOException {
        var tail = new TailScan(segment, segment.end());
        long lastIndex = summary.lastIndex();
        if (vouchedIndex > lastIndex) {
            throw damageAtEnd(
                    segment, "earlier entries prove that everything up to entry " + vouchedIndex + " had been fsynced");
        }
        if (tail.isBlank()) {
            return;
        }
        tail.requireNeverFsynced(lastIndex + 1);
        LOG.info(
                "discarded the incomplete end of the log, as is usual after a crash where=\"{}\" offset={}"
                        + " bytes={} lastIndex={}",
                segment.where(),
                segment.end(),
                segment.allocatedTo() - segment.end(),
                lastIndex);
    }

    private StorageException damageAtEnd(Segment segment, String evidence) {
        return Segment.damage(segment.where(), segment.end(), summary.lastIndex() + 1, evidence);
    }
}
