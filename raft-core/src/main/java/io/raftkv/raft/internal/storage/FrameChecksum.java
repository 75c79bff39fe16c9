package io.raftkv.raft.internal.storage;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The CRC32C of a frame. It also covers the frame's position: the server, the segment and the offset. So neither a
 * frame at a wrong position nor payload bytes that look like a frame are accepted.
 *
 * <p>Used by one thread. One object serves many frames without allocating memory.
 */
public final class FrameChecksum {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer place = ByteBuffer.allocate(16);

    /**
     * The checksum of a complete frame at position {@code at} of {@code buffer}. Clears the buffer's limit and
     * position.
     *
     * @param salt the segment's salt
     * @param offset offset of the frame in the segment's file
     */
    public int of(ByteBuffer buffer, int at, int salt, long offset) {
        int length = buffer.getInt(at + Frame.LENGTH_AT);
        start(salt, offset, length);
        update(buffer, at + Frame.DURABLE_INDEX_AT, at + length);
        return (int) crc.getValue();
    }

    /** The checksum of a frame whose payload is in another buffer. */
    int of(ByteBuffer buffer, int at, ByteBuffer payload, int salt, long offset) {
        start(salt, offset, buffer.getInt(at + Frame.LENGTH_AT));
        update(buffer, at + Frame.DURABLE_INDEX_AT, at + Frame.PAYLOAD_AT);
        crc.update(payload.duplicate());
        return (int) crc.getValue();
    }

    private void start(int salt, long offset, int length) {
        place.putInt(0, salt).putLong(4, offset).putInt(12, length);
        crc.reset();
        crc.update(place.array());
    }

    private void update(ByteBuffer buffer, int from, int to) {
        buffer.limit(to).position(from);
        crc.update(buffer);
        buffer.clear();
    }
}
