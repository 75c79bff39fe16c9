package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;

/**
 * Receives a snapshot into space that is promised to it until it is installed. A machine that returns gets many at once, and one that
 * has arrived must be installed, however full the disk is by then.
 *
 * @param totalBytes the space for receiving and installing all of it
 */
record ReservingReceiver(SnapshotReceiver receiver, DiskBudget budget, DiskBudget.Claim claim, long totalBytes)
        implements SnapshotReceiver {

    /**
     * Takes over a receiver, which has already deleted another snapshot or resumed this one.
     *
     * @throws StorageException.NoSpace if the rest does not fit
     */
    static ReservingReceiver of(SnapshotReceiver receiver, DiskBudget budget, long totalBytes) {
        try {
            var claim = budget.reserve("receiving and installing it", totalBytes - receiver.offset());
            return new ReservingReceiver(receiver, budget, claim, totalBytes);
        } catch (RuntimeException e) {
            receiver.close();
            throw e;
        }
    }

    @Override
    public long offset() {
        return receiver.offset();
    }

    @Override
    public void write(ByteBuffer data) {
        budget.require("going on", 0); // other programs do not know of the promise
        receiver.write(data);
        claim.set(totalBytes - receiver.offset());
    }

    @Override
    public void complete() {
        receiver.complete();
    }

    @Override
    public void close() {
        claim.close();
        receiver.close();
    }
}
