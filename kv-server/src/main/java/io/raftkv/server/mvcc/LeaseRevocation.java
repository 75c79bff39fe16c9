package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.StoreTransaction;
import java.util.ArrayList;
import java.util.function.Consumer;

/** Deletes the keys of a lease that was revoked or has expired. Attached keys always exist, so it does not check them. */
record LeaseRevocation(StoreTransaction transaction, long lease) {

    /** Finds {@code perStep} keys at a time before it deletes them, because a write invalidates the cursor. */
    void deleteKeys(int perStep, Consumer<ByteString> delete) {
        var keys = new ArrayList<ByteString>();
        do {
            ByteString first = keys.isEmpty() ? ByteString.EMPTY : keys.getLast();
            keys.clear();
            LeaseRecords.forEachKey(transaction, lease, first, key -> keys.add(key) && keys.size() < perStep);
            for (ByteString key : keys) {
                delete.accept(key);
                LeaseRecords.detach(transaction, lease, key);
            }
        } while (keys.size() == perStep);
    }
}
