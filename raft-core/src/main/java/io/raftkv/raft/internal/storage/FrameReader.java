package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.storage.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Iterates over the frames of a segment's file. It reads the file in chunks, so one system call covers thousands of
 * small entries. It allocates memory only for entries that are requested.
 *
 * <p>Used by one thread, for one iteration.
 */
final class FrameReader {
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final FrameChecksum checksum = new FrameChecksum();
    private final ReadBuffer memory;
    private final DiskFile file;
    private final int salt;
    private final int chunkBytes;
    private ByteBuffer buffer;

    /** File offset of the first byte in the buffer, and the number of bytes in the buffer. */
    private long bufferedFrom;

    private int bufferedBytes;

    /** The current frame: its offset in the file and its position in the buffer. */
    private long offset;

    private int at;

    /** Offset after the current frame, and the end of the range that may contain frames. */
    private long nextOffset;

    private final long end;

    /** Index of the entry after the current one, 0 if unknown. */
    private long nextIndex;

    /**
     * Starts before the frame at {@code from}, and reads up to {@code end}.
     *
     * @param memory used by this reader until the next one starts
     * @param chunkBytes how much to read at once, unless a frame is larger
     */
    FrameReader(ReadBuffer memory, DiskFile file, int salt, long from, long end, int chunkBytes) {
        this.memory = memory;
        this.buffer = memory.ofAtLeast(0);
        this.file = file;
        this.salt = salt;
        this.chunkBytes = chunkBytes;
        this.end = end;
        offset = from;
        nextOffset = from;
        bufferedFrom = from;
        bufferedBytes = 0;
    }

    /** Sets the index of the first entry, so that it is found even after padding. */
    void expect(long index) {
        nextIndex = index;
    }

    /**
     * Advances to the next frame. It follows the current one directly or, if it begins a batch, at the next sector.
     *
     * @return whether an intact frame was found; if not, {@link #offset} is where it should be
     */
    boolean next() throws IOException {
        long behind = nextOffset;
        long sector = Sector.atOrAfter(behind);
        if (isFrameAt(behind) || (sector > behind && isFrameAt(sector) && index() == nextIndex)) {
            nextOffset = offset + Frame.padded(buffer.getInt(at + Frame.LENGTH_AT));
            nextIndex = index() + 1;
            return true;
        }
        offset = behind;
        return false;
    }

    private boolean isFrameAt(long candidate) throws IOException {
        offset = candidate;
        if (!isBuffered(Frame.PAYLOAD_AT)) {
            return false;
        }
        int length = buffer.getInt(at + Frame.LENGTH_AT);
        return Frame.isPossible(length, end - offset) && isBuffered(Frame.padded(length)) && isWhole(length);
    }

    /** File offset of the current frame. */
    long offset() {
        return offset;
    }

    /** File offset after the current frame and its padding. */
    long nextOffset() {
        return nextOffset;
    }

    /** The highest index that had been fsynced when the current frame was written. */
    long durableIndex() {
        return buffer.getLong(at + Frame.DURABLE_INDEX_AT);
    }

    /** Term of the current entry. */
    long term() {
        return buffer.getLong(at + Frame.TERM_AT);
    }

    /** Index of the current entry. */
    long index() {
        return buffer.getLong(at + Frame.INDEX_AT);
    }

    /** Type of the current entry. */
    EntryType type() {
        return Frame.typeOf(buffer.get(at + Frame.TYPE_AT));
    }

    /** The {@link LogEntry#sizeInBytes} of the current entry. */
    int entryBytes() {
        return LogEntry.OVERHEAD_BYTES + payloadBytes();
    }

    /** The current entry. Its payload is a copy, so keeping the entry does not keep the buffer in memory. */
    LogEntry entry() {
        var payload = NO_PAYLOAD;
        if (payloadBytes() > 0) {
            var bytes = new byte[payloadBytes()];
            buffer.get(at + Frame.PAYLOAD_AT, bytes);
            payload = ByteBuffer.wrap(bytes).asReadOnlyBuffer();
        }
        return new LogEntry(
                index(),
                term(),
                type(),
                buffer.getLong(at + Frame.PROPOSER_AT),
                buffer.getLong(at + Frame.PROPOSAL_AT),
                payload);
    }

    private int payloadBytes() {
        return buffer.getInt(at + Frame.LENGTH_AT) - Frame.PAYLOAD_AT;
    }

    private boolean isWhole(int length) {
        for (int i = at + length; i < at + Frame.padded(length); i++) {
            if (buffer.get(i) != 0) {
                return false;
            }
        }
        return Frame.isTypeCode(buffer.get(at + Frame.TYPE_AT))
                && buffer.getInt(at + Frame.CRC_AT) == checksum.of(buffer, at, salt, offset);
    }

    /**
     * Sets {@code at} to the position of the current frame, and makes sure that this many of its bytes are in the
     * buffer.
     */
    private boolean isBuffered(int bytes) throws IOException {
        if (end - offset < bytes) {
            return false;
        }
        if (offset + bytes > bufferedFrom + bufferedBytes) {
            fill(bytes);
        }
        at = (int) (offset - bufferedFrom);
        return bufferedBytes - at >= bytes;
    }

    private void fill(int atLeast) throws IOException {
        int wanted = (int) Math.min(Math.max(chunkBytes, atLeast), end - offset);
        buffer = memory.ofAtLeast(wanted);
        bufferedBytes = file.read(buffer.limit(wanted), offset);
        bufferedFrom = offset;
        buffer.clear();
    }
}
