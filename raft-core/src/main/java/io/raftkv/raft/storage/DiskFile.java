package io.raftkv.raft.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. Only one thread at a time may write; others may read meanwhile. */
public interface DiskFile extends AutoCloseable {

    /** The path within the disk, for messages. */
    String path();

    /** The length in bytes. */
    long size() throws IOException;

    /**
     * Reads from {@code position} until {@code target} is full or the file ends.
     *
     * @return the number of bytes read, 0 at or beyond the end
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Writes all of {@code sources} in order, starting at {@code position}, in one gathered write if the system
     * supports it. Advances their positions to their limits. Not durable before {@link #force}.
     */
    void write(ByteBuffer[] sources, long position) throws IOException;

    /** Truncates the file to {@code size} bytes. Not durable before {@link #force}. */
    void truncate(long size) throws IOException;

    /**
     * Calls fsync. Returns when everything written so far, and the length of the file, survive a power loss. After a
     * failure, nothing written since the last success can be trusted, whatever a later call returns.
     */
    void force() throws IOException;

    @Override
    void close() throws IOException;
}
