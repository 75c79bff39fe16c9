package io.raftkv.client;

import com.google.protobuf.ByteString;

/** The leadership after a won election. Other clients can read its value. {@link #close()} resigns. */
public final class Leadership extends HeldLock {

    Leadership(KvClient client, LockQueue.Turn turn) {
        super(client, turn);
    }

    /** Replaces the value that other clients read, in UTF-8. */
    public void proclaim(String value) {
        proclaim(ByteString.copyFromUtf8(value));
    }

    /**
     * Replaces the value that other clients read.
     *
     * @throws RequestRefusedException if this client is no longer the leader
     */
    public void proclaim(ByteString value) {
        var put = Put.of(key(), value).lease(lease());
        if (!client().txn(Txn.when(held()).then(put)).succeeded()) {
            keyDeleted();
            throw new RequestRefusedException("election: not leader", "FAILED_PRECONDITION", null);
        }
    }
}
