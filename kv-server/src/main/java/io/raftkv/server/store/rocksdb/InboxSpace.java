package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.SnapshotInbox;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * Sets disk space aside for the snapshots that the stores of one {@link SharedRocks} receive. A machine that returns gets
 * many at once, and a snapshot that has arrived must be installed, however full the disk is by then. Thread-safe.
 */
final class InboxSpace {

    /** Installing writes the entries of a {@link RegionFile} again, and RocksDB compresses them less. An estimate. */
    private static final int INSTALLED_BYTES_PER_BYTE = 2;

    private final LongSupplier freeBytes;

    /** The bytes reserved for all open receivers. Bytes that they have already written still count, which errs on the safe side. */
    private long reservedBytes;

    InboxSpace(LongSupplier freeBytes) {
        this.freeBytes = freeBytes;
    }

    /**
     * Like {@link SnapshotInbox#receive}. The space stays reserved until the receiver is closed, which is after the
     * installation.
     *
     * @throws StorageException.NoSpace if the snapshot does not fit beside those that other stores are receiving
     */
    SnapshotReceiver receive(SnapshotInbox inbox, SnapshotManifest manifest) {
        var receiver = inbox.receive(manifest); // first, because it deletes another snapshot, or resumes this one
        long bytes = bytesNeeded(manifest, receiver);
        try {
            reserve(bytes);
        } catch (RuntimeException e) {
            receiver.close();
            throw e;
        }
        return new Reserving(manifest, receiver, bytes);
    }

    private static long bytesNeeded(SnapshotManifest manifest, SnapshotReceiver receiver) {
        return (1 + INSTALLED_BYTES_PER_BYTE) * manifest.totalBytes() - receiver.offset();
    }

    private synchronized void reserve(long bytes) {
        requireSpace(bytes, reservedBytes);
        reservedBytes += bytes;
    }

    private void requireSpace(long bytes, long ofOthers) {
        long free = freeBytes.getAsLong();
        long needed = bytes + FullMerge.LEFT_FREE_BYTES;
        if (free - ofOthers < needed) {
            throw new StorageException.NoSpace("receiving and installing it needs " + (needed >> 20)
                    + " MiB, but the disk has "
                    + (free >> 20) + " MiB left"
                    + (ofOthers == 0 ? "" : ", and the snapshots of other keyspaces need " + (ofOthers >> 20) + " MiB")
                    + ". Free some space, or enlarge the disk");
        }
    }

    private final class Reserving implements SnapshotReceiver {
        private final SnapshotManifest manifest;
        private final SnapshotReceiver receiver;
        private long bytes;

        Reserving(SnapshotManifest manifest, SnapshotReceiver receiver, long bytes) {
            this.manifest = manifest;
            this.receiver = receiver;
            this.bytes = bytes;
        }

        @Override
        public long offset() {
            return receiver.offset();
        }

        @Override
        public void write(ByteBuffer data) {
            requireSpace(bytesNeeded(manifest, receiver), 0); // puts and merges do not know of the reservation
            receiver.write(data);
        }

        @Override
        public void complete() {
            receiver.complete();
        }

        @Override
        public void close() {
            synchronized (InboxSpace.this) {
                reservedBytes -= bytes;
                bytes = 0;
            }
            receiver.close();
        }
    }
}
