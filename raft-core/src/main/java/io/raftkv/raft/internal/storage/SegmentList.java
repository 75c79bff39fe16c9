package io.raftkv.raft.internal.storage;

import static java.util.Objects.requireNonNull;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files of the log in order, and the discarded files that must still be deleted. The system needs 10 ms or more to
 * free the blocks of a large file, and no batch should have to wait that long. So discarded segments are truncated step
 * by step before they are deleted. Copying a whole segment takes even longer, so one that is mostly padding is repacked
 * step by step, too. Its old file is the exception that is freed at once; see {@link #repack}.
 *
 * <p>Each segment ends where the next one begins, even if its file contains more frames. So one new file is enough to
 * replace the end of the log, and data that was fsynced before stays untouched; see {@link #replaceTail}.
 *
 * <p>Used by one thread.
 */
final class SegmentList implements AutoCloseable {
    /**
     * A last segment smaller than this fraction of a full one is replaced completely. Otherwise there would be more and
     * more small files.
     */
    private static final int SMALL_PART = 8;

    /** How much of a padded segment, including its padding, is copied with one batch at most. */
    private static final int REPACKED_AT_ONCE_BYTES = 256 << 10;

    /** Small segments take several steps, too, so that the simulators' faults also hit an incomplete copy. */
    private static final int LEAST_STEPS = 4;

    private final Disk disk;
    private final Identity identity;
    private final StorageOptions options;
    private final AppendBuffer frames;
    private final ReadBuffer memory;

    /** Ascending and without gaps; the last one is being written. */
    private final List<Segment> segments = new ArrayList<>();

    /** Segments that are no longer needed and not deleted yet, still open. */
    private final ArrayDeque<Segment> forgotten = new ArrayDeque<>();

    /** The incomplete copy of a full segment that is mostly padding. */
    private @Nullable SegmentCopy repacking;

    /**
     * An empty list, to which segments can be added.
     *
     * @param frames used by methods that rewrite entries; must be empty then
     * @param memory used by the same methods for reading
     */
    SegmentList(Disk disk, Identity identity, StorageOptions options, AppendBuffer frames, ReadBuffer memory) {
        this.disk = disk;
        this.identity = identity;
        this.options = options;
        this.frames = frames;
        this.memory = memory;
    }

    /** The segment that is being written. */
    Segment last() {
        return segments.getLast();
    }

    /** Adds a segment after the last one. */
    void add(Segment segment) {
        segments.add(segment);
    }

    /**
     * Finishes the last segment, whose entries have all been written, and adds an empty one. The finished segment is
     * completely durable before the new one exists; recovery relies on that.
     */
    void beginNext() throws IOException {
        var full = last();
        // If the former copy is still incomplete, this segment has had few batches, and so it has little padding.
        if (full.isMostlyPadding() && repacking == null) {
            repacking = new SegmentCopy(disk, identity, full, full.firstIndex(), full.lastIndex());
            repack(); // enough for a segment with a single entry
        }
        if (last() == full) { // not replaced by its copy yet
            full.finish();
        }
        add(Segment.create(disk, identity, full.lastIndex() + 1));
    }

    /** Copies a further part of the padded segment, if there is one, and replaces it when the copy is complete. */
    void repack() throws IOException {
        if (repacking == null) {
            return;
        }
        long bytes = Math.min(REPACKED_AT_ONCE_BYTES, options.segmentBytes() / LEAST_STEPS);
        var copy = repacking.step(bytes, frames, memory);
        if (copy == null) {
            return;
        }
        // The padded file is not truncated step by step: a program that is copying it needs its entries.
        segments.set(segments.lastIndexOf(repacking.source()), copy);
        repacking = null;
    }

    /** Leaves the padded segment as it is, for good. Needed before that segment is shortened or discarded. */
    void stopRepacking() throws IOException {
        if (repacking != null) {
            repacking.discard();
            repacking = null;
        }
    }

    /**
     * Replaces the end of the log: writes a new last segment with the entries from {@code fromIndex} to {@code
     * lastIndex}, all of which are in the current last segment. If {@code lastIndex} is lower than {@code fromIndex},
     * the new segment is empty. The old segment now ends before {@code fromIndex}. Atomic, and durable on return: after
     * a crash, the log has either its old or its new end.
     */
    void replaceTail(long fromIndex, long lastIndex) throws IOException {
        var old = last();
        boolean isSmall = old.end() < options.segmentBytes() / SMALL_PART;
        long firstIndex = isSmall ? old.firstIndex() : fromIndex;
        var copy = new SegmentCopy(disk, identity, old, firstIndex, lastIndex);
        var tail = requireNonNull(copy.step(Long.MAX_VALUE, frames, memory));
        if (firstIndex == old.firstIndex()) {
            segments.removeLast();
        } else {
            old.endBefore(firstIndex);
        }
        add(tail);
    }

    /** The segment that contains {@code index}, and all later ones. */
    List<Segment> from(long index) {
        int first = segments.size() - 1;
        while (first > 0 && segments.get(first).firstIndex() > index) {
            first--;
        }
        return segments.subList(first, segments.size());
    }

    /** Deletes the segments that begin at or after {@code fromIndex}, except the first one. */
    void deleteFrom(long fromIndex) throws IOException {
        stopRepacking(); // whichever segment is affected, because truncations are rare
        while (segments.size() > 1 && segments.getLast().firstIndex() >= fromIndex) {
            var segment = segments.removeLast();
            segment.close();
            Segment.delete(disk, segment.firstIndex());
        }
    }

    /** Discards the segments whose entries are all at or before {@code index}, except the last one. */
    void forgetUpTo(long index) throws IOException {
        if (repacking != null && repacking.source().lastIndex() <= index) {
            stopRepacking();
        }
        while (segments.size() > 1 && segments.getFirst().lastIndex() <= index) {
            forgotten.add(segments.removeFirst());
        }
    }

    /**
     * Frees this many bytes of a discarded segment, or deletes it if it has no more than that. Durable when all
     * discarded segments are deleted. If any of them reappear after a power failure, recovery deletes them without
     * reading them.
     */
    void free(long bytes) throws IOException {
        var segment = forgotten.peek();
        if (segment == null) {
            return;
        }
        if (segment.allocatedTo() > bytes) {
            segment.shrinkBy(bytes);
            return;
        }
        forgotten.remove();
        segment.close();
        Segment.delete(disk, segment.firstIndex());
        if (forgotten.isEmpty()) {
            disk.forceDirectory(Segment.DIRECTORY);
        }
    }

    /** Whether {@link #repack} or {@link #free} has more work. */
    boolean hasMoreToFree() {
        return repacking != null || !forgotten.isEmpty();
    }

    /** The size of these segments on disk. */
    LogSize size() {
        long bytes = 0;
        for (Segment segment : segments) { // no stream, because this runs after each fsync
            bytes += segment.allocatedTo();
        }
        return new LogSize(segments.size(), bytes);
    }

    /** Closes all files; the list is empty afterwards. */
    @Override
    public void close() throws IOException {
        segments.addAll(forgotten);
        forgotten.clear();
        if (repacking != null) {
            repacking.close();
            repacking = null;
        }
        while (!segments.isEmpty()) {
            segments.removeLast().close();
        }
    }
}
