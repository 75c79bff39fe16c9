package io.raftkv.raft.snapshot;

import java.nio.ByteBuffer;

/**
 * Stores a snapshot from another server without touching the current state. Used by one thread. All methods throw
 * {@link io.raftkv.raft.storage.StorageException} if the disk fails.
 */
public interface SnapshotReceiver extends AutoCloseable {

    /**
     * The number of bytes already stored, counted as in {@link SnapshotManifest}. It is positive from the start if an
     * earlier transfer is resumed.
     */
    long offset();

    /**
     * Appends all bytes of {@code data} at {@link #offset}. The caller never writes more bytes than the manifest
     * announces.
     *
     * @throws io.raftkv.raft.storage.StorageException.NoSpace if there is no longer free space to install the snapshot; the node
     *     then closes this receiver, and the leader offers the snapshot again later
     */
    void write(ByteBuffer data);

    /**
     * Makes the bytes durable, and marks the snapshot as complete. Called when all bytes are stored. From now on the
     * snapshot can be installed.
     */
    void complete();

    /** Ends this transfer. The receiver may keep the stored bytes, so that a later transfer can resume from them. */
    @Override
    void close();
}
