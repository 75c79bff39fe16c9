package io.raftkv.raft.internal.storage;

import java.nio.ByteBuffer;

/** Off-heap memory that is shared by successive readers of files. It grows on demand. */
final class ReadBuffer {
    private ByteBuffer buffer = ByteBuffer.allocateDirect(16 << 10);

    /** The memory, cleared, as one buffer of at least {@code bytes}. */
    ByteBuffer ofAtLeast(int bytes) {
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocateDirect(bytes);
        }
        return buffer.clear();
    }
}
