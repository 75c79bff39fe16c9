package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.StoreTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The leases as seen and changed by a batch. */
public final class BatchLeases {
    private final StoreTransaction transaction;
    private final LeaseBounds bounds;
    private final List<Consumer<LeaseListener>> news = new ArrayList<>();

    /** How the {@link KeyWeight} of each lease's keys has changed, since its end if it is among {@link #ended}. */
    private final Map<Long, Long> weightChanges = new HashMap<>();

    private final List<Long> ended = new ArrayList<>();
    private int count;

    /** @param count the number of existing leases */
    public BatchLeases(StoreTransaction transaction, LeaseBounds bounds, int count) {
        this.bounds = bounds;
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
        ended.add(id);
        weightChanges.remove(id);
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
        bounds.attached(to, key);
        long weight = KeyWeight.of(key, true);
        weightChanges.merge(from, -weight, Long::sum);
        weightChanges.merge(to, weight, Long::sum);
        weightChanges.remove(0L);
    }

    /** Applies the committed changes to the result of {@link LeaseRecords#weights}. Returns how their sum has changed. */
    public long update(Map<Long, Long> weights) {
        long sum = 0;
        for (long id : ended) {
            sum -= Objects.requireNonNullElse(weights.remove(id), 0L);
        }
        for (var change : weightChanges.entrySet()) {
            weights.merge(change.getKey(), change.getValue(), Long::sum);
            sum += change.getValue();
        }
        return sum;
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
