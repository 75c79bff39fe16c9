package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A new segment that receives entries of another one, without padding between them. It is a {@link NewFile}, so it does
 * not exist before all of them are durable, and then replaces any segment that begins with the same entry.
 */
final class SegmentCopy implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;

    /** A step begins and ends a little outside of its bytes, which is not worth a second chunk. */
    private static final int MARGIN_BYTES = 4 * Sector.BYTES;

    private final Segment source;
    private final long lastIndex;
    private final NewFile newFile;
    private final Segment copy;

    /** Begins to copy the entries from {@code firstIndex} to {@code lastIndex}; none if the latter is lower. */
    SegmentCopy(Disk disk, Identity identity, Segment source, long firstIndex, long lastIndex) throws IOException {
        this.source = source;
        this.lastIndex = lastIndex;
        this.newFile = Segment.newFile(disk, firstIndex);
        this.copy = Segment.beginIn(newFile, disk, identity, firstIndex);
    }

    /** The segment from which the entries are read. */
    Segment source() {
        return source;
    }

    /**
     * Copies the entries in the next {@code bytes} of the source's file, but at least one, and fsyncs them. If the
     * complete copy replaces the source, this method closes the source.
     *
     * @param frames used to build the frames; empty before and after
     * @return the new segment if it is complete; it is durable then, and the caller must close it. Otherwise null
     */
    @Nullable
    Segment step(long bytes, AppendBuffer frames, ReadBuffer memory) throws IOException {
        try {
            copy(bytes, frames, memory);
            if (copy.lastIndex() < lastIndex) {
                newFile.file().force(); // only so that the last step need not wait for all of them
                return null;
            }
            if (copy.firstIndex() == source.firstIndex()) {
                source.close(); // Windows does not replace an open file
            }
            newFile.publish();
            copy.endBatch();
            return copy;
        } catch (IOException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Each frame says that all entries are durable, because they will be before the file gets its name. */
    private void copy(long bytes, AppendBuffer frames, ReadBuffer memory) throws IOException {
        if (copy.lastIndex() >= lastIndex) {
            return;
        }
        var reader = source.readerAt(copy.lastIndex() + 1, memory, (int) Math.min(bytes, CHUNK_BYTES) + MARGIN_BYTES);
        long begin = reader.offset();
        while (true) {
            var entry = reader.entry();
            if (!frames.hasRoomFor(entry)) {
                copy.write(frames.take());
            }
            frames.add(entry, copy.salt(), copy.end(), lastIndex);
            copy.place(Frame.sizeOf(entry));
            if (copy.lastIndex() == lastIndex || reader.nextOffset() - begin >= bytes) {
                break;
            }
            source.advance(reader);
        }
        copy.write(frames.take());
    }

    /** Gives up an incomplete copy, and deletes its file. */
    void discard() throws IOException {
        newFile.discard();
    }

    /** Gives up an incomplete copy without a change of the disk. Recovery deletes its file. */
    @Override
    public void close() throws IOException {
        copy.close();
    }
}
