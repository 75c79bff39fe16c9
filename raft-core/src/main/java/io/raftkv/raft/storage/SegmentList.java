package io.raftkv.raft.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The files of the log in order, and the discarded files that must still be deleted. The system needs 10 ms or more to
 * free the blocks of a large file, and no batch should have to wait that long. So discarded segments are truncated step
 * by step before they are deleted.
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

    private final Disk disk;
    private final Identity identity;
    private final StorageOptions options;
    private final AppendBuffer frames;
    private final ReadBuffer memory;

    /** Ascending and without gaps; the last one is being written. */
    private final List<Segment> segments = new ArrayList<>();

    /** Segments that are no longer needed and not deleted yet, still open. */
    private final ArrayDeque<Segment> forgotten = new ArrayDeque<>();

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
        long lastIndex = last().lastIndex();
        if (last().isMostlyPadding()) {
            replaceTail(last().firstIndex(), lastIndex);
        } else {
            last().finish();
        }
        add(Segment.create(disk, identity, lastIndex + 1));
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
        var tail = Segment.create(disk, identity, firstIndex, empty -> empty.copy(old, lastIndex, frames, memory));
        if (firstIndex == old.firstIndex()) {
            segments.removeLast().close();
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
        while (segments.size() > 1 && segments.getLast().firstIndex() >= fromIndex) {
            var segment = segments.removeLast();
            segment.close();
            Segment.delete(disk, segment.firstIndex());
        }
    }

    /** Discards the segments whose entries are all at or before {@code index}, except the last one. */
    void forgetUpTo(long index) {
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

    /** Whether {@link #free} has more work. */
    boolean hasMoreToFree() {
        return !forgotten.isEmpty();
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
        while (!segments.isEmpty()) {
            segments.removeLast().close();
        }
    }
}
