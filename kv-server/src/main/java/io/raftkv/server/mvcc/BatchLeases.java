package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The leases as seen and changed by a batch. */
public final class BatchLeases {
    private final StoreTransaction transaction;
    private final List<Consumer<LeaseListener>> news = new ArrayList<>();
    private int count;

    /** @param count the number of existing leases */
    public BatchLeases(StoreTransaction transaction, int count) {
        this.transaction = transaction;
        this.count = count;
    }

    public int count() {
        return count;
    }

    @Nullable
    public StoredLease get(long id) {
        return LeaseRecords.get(transaction, id);
    }

    public void grant(StoredLease lease) {
        count++;
        record(lease);
    }

    /** Stores a new or changed lease. */
    public void record(StoredLease lease) {
        LeaseRecords.put(transaction, lease);
        news.add(listener -> listener.recorded(lease));
    }

    /** Removes a lease's record. The {@link RevisionWriter} deletes its keys before. */
    public void end(long id) {
        count--;
        LeaseRecords.remove(transaction, id);
        news.add(listener -> listener.ended(id));
    }

    /** Moves a key from one lease to another; 0 means no lease. */
    void move(ByteString key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != 0) {
            LeaseRecords.detach(transaction, from, key);
        }
        if (to != 0) {
            LeaseRecords.attach(transaction, to, key);
        }
    }

    public boolean haveChanged() {
        return !news.isEmpty();
    }

    /** Notifies the listener of all changes, after they were committed. */
    public void tell(LeaseListener listener) {
        for (var change : news) {
            change.accept(listener);
        }
    }
}
