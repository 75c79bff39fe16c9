package io.raftkv.raft.internal.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Passes its bytes on in chunks of 256 KiB, and keeps the last ones. Flushing and closing have no effect. For one thread. */
public final class ChunkedOutput extends OutputStream {
    private static final int FIRST_BYTES = 1 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    /** Receives the full chunks. */
    @FunctionalInterface
    public interface Sink {
        /** The chunk begins at this offset of the stream, and is valid only during the call. */
        void accept(ByteBuffer chunk, long offset) throws IOException;
    }

    private final Sink sink;
    private ByteBuffer buffer = ByteBuffer.allocate(FIRST_BYTES);
    private long passedBytes;

    /** An empty stream. */
    public ChunkedOutput(Sink sink) {
        this.sink = sink;
    }

    @Override
    public void write(int value) throws IOException {
        withSpace().put((byte) value);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int part = Math.min(length - done, withSpace().remaining());
            buffer.put(bytes, offset + done, part);
            done += part;
        }
    }

    private ByteBuffer withSpace() throws IOException {
        if (buffer.position() == CHUNK_BYTES) {
            sink.accept(rest(), passedBytes);
            passedBytes += CHUNK_BYTES;
            buffer.clear();
        } else if (!buffer.hasRemaining()) {
            buffer = ByteBuffer.allocate(2 * buffer.capacity()).put(buffer.flip());
        }
        return buffer;
    }

    /** How many bytes the sink has received. */
    public long passedBytes() {
        return passedBytes;
    }

    /** The bytes after those. */
    public ByteBuffer rest() {
        return buffer.slice(0, buffer.position());
    }
}
