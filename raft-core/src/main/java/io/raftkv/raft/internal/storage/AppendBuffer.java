package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.LogEntry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Frames that wait to be written, in one piece of off-heap memory that is reused for every batch.
 *
 * <p>A payload is copied next to its header, unless it is large and itself off-heap; then the gathered write reads it
 * where it is. (The JDK would copy a large payload on the heap anyway.) So a batch of small entries is one contiguous
 * run of bytes, whose checksums are fast to compute and which needs no list of addresses. The memory grows with the
 * batches, from 64 KiB to 4 MiB. Beyond that, a flush must empty the buffer first.
 */
final class AppendBuffer {
    private static final int SMALLEST_CAPACITY_BYTES = 64 << 10;
    private static final int LARGEST_CAPACITY_BYTES = 4 << 20;
    private static final int REFERENCED_FROM_BYTES = 4 << 10;
    private static final int COPIED_UP_TO_BYTES = 1 << 20;

    private final FrameChecksum checksum = new FrameChecksum();
    private ByteBuffer memory = ByteBuffer.allocateDirect(SMALLEST_CAPACITY_BYTES);

    /**
     * What will be written, in order, except for the bytes between {@code runStart} and {@code runEnd}, which follow at
     * the end.
     */
    private final List<ByteBuffer> runs = new ArrayList<>();

    private int runStart;
    private int runEnd;
    private long bytes;

    /** The number of bytes that wait to be written. */
    long bytes() {
        return bytes;
    }

    /**
     * Whether {@link #add} may be called with this entry; if not, call {@link #take} first. Enlarges the memory if it
     * may.
     */
    boolean hasRoomFor(LogEntry entry) {
        int needed = isCopied(entry.payload()) ? Frame.sizeOf(entry) : Frame.PADDED_HEADER + Frame.ALIGNMENT;
        if (runEnd + needed <= memory.capacity()) {
            return true;
        }
        if (memory.capacity() == LARGEST_CAPACITY_BYTES) {
            return false;
        }
        endRun();
        int capacity = memory.capacity();
        while (capacity < LARGEST_CAPACITY_BYTES && capacity < needed + bytes) {
            capacity *= 2;
        }
        memory = ByteBuffer.allocateDirect(Math.min(capacity * 2, LARGEST_CAPACITY_BYTES));
        runStart = 0;
        runEnd = 0;
        return true;
    }

    /**
     * Adds the frame of an entry. The caller must have checked {@link #hasRoomFor}.
     *
     * @param salt the segment's salt
     * @param offset offset of the frame in the segment's file
     * @param durableIndex the highest index that has been fsynced
     */
    void add(LogEntry entry, int salt, long offset, long durableIndex) {
        var payload = entry.payload();
        int at = runEnd;
        int length = Frame.PAYLOAD_AT + payload.remaining();
        int padding = Frame.padded(length) - length;
        memory.putInt(at + Frame.LENGTH_AT, length);
        memory.putLong(at + Frame.DURABLE_INDEX_AT, durableIndex);
        memory.putLong(at + Frame.TERM_AT, entry.term());
        memory.putLong(at + Frame.INDEX_AT, entry.index());
        memory.put(at + Frame.TYPE_AT, Frame.codeOf(entry.type()));
        memory.putLong(at + Frame.PROPOSER_AT, entry.proposer());
        memory.putLong(at + Frame.PROPOSAL_AT, entry.proposal());
        runEnd += Frame.PAYLOAD_AT;
        if (isCopied(payload)) {
            memory.put(runEnd, payload, payload.position(), payload.remaining());
            runEnd += payload.remaining();
            memory.putInt(at + Frame.CRC_AT, checksum.of(memory, at, salt, offset));
        } else {
            memory.putInt(at + Frame.CRC_AT, checksum.of(memory, at, payload, salt, offset));
            endRun();
            runs.add(payload.duplicate());
        }
        for (int i = 0; i < padding; i++) {
            memory.put(runEnd++, (byte) 0);
        }
        bytes += length + padding;
    }

    /**
     * Returns and removes everything that waits, in order. The caller must write it before the next {@link #add}, which
     * reuses the memory.
     */
    List<ByteBuffer> take() {
        endRun();
        var taken = List.copyOf(runs);
        runs.clear();
        runStart = 0;
        runEnd = 0;
        bytes = 0;
        return taken;
    }

    private void endRun() {
        if (runEnd > runStart) {
            runs.add(memory.slice(runStart, runEnd - runStart));
            runStart = runEnd;
        }
    }

    private static boolean isCopied(ByteBuffer payload) {
        int size = payload.remaining();
        return size < REFERENCED_FROM_BYTES || (!payload.isDirect() && size <= COPIED_UP_TO_BYTES);
    }
}
