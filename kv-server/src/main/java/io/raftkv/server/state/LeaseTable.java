package io.raftkv.server.state;

import com.google.protobuf.ByteString;
import io.raftkv.server.mvcc.BatchLeases;
import io.raftkv.server.mvcc.KeyWeight;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.LeaseListener;
import io.raftkv.server.mvcc.LeaseRecords;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.ResponseSize;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The leases in a {@link MvccStore}: reads them on any thread, and tells a listener about their changes. */
public final class LeaseTable {
    /** The estimated memory of a key in a list, in addition to its bytes. */
    private static final long KEY_OVERHEAD_BYTES = 60;

    /** The estimated memory of a lease in a list. */
    private static final long LEASE_BYTES = 150;

    private final MvccStore mvcc;
    private final OrderedStore store;
    private final Map<Long, Long> weights = new ConcurrentHashMap<>();
    private volatile int leaseCount;

    /**
     * Held while leases change and the listener is notified. Otherwise, a listener that is being registered could be
     * notified of the end of a lease first, and then receive that lease as an existing one.
     */
    private final Object leaseNews = new Object();

    private LeaseListener leaseListener = LeaseListener.NONE;
    private long totalWeight;

    LeaseTable(MvccStore mvcc, OrderedStore store, ReadView view) {
        this.mvcc = mvcc;
        this.store = store;
        this.leaseCount = LeaseRecords.all(view).size();
        loadWeights(view);
    }

    private void loadWeights(ReadView view) {
        weights.clear();
        weights.putAll(LeaseRecords.weights(view));
        setTotalWeight(weights.values().stream().mapToLong(Long::longValue).sum());
    }

    /** The end of a lease cannot be refused, and its deletions take space until they are compacted. */
    private void setTotalWeight(long weight) {
        totalWeight = weight;
        store.keepFree(weight / 2); // the weight counts each write twice
    }

    /** The {@link KeyWeight} of the keys that are attached to a lease; 0 if it does not exist. Does not block. */
    public long weightOfKeys(long lease) {
        return weights.getOrDefault(lease, 0L);
    }

    int count() {
        return leaseCount;
    }

    /**
     * All leases.
     *
     * @param caller needs permission to read the keys of all leases, as in etcd
     * @param limit limits the memory; a longer list is refused
     */
    public List<StoredLease> all(Caller caller, ResponseLimit limit) throws KvException {
        var answer = ResponseSize.in(limit);
        answer.add(leaseCount * LEASE_BYTES);
        answer.requireComplete();
        try (var view = store.view()) {
            var all = LeaseRecords.all(view);
            var access = mvcc.access(view, StoreState.of(view), caller);
            access.requireUser();
            for (StoredLease lease : all) {
                access.requireReadOfLease(lease.id());
            }
            return all;
        }
    }

    /** Refuses a caller who may not write all keys of a lease, and so must not decide how long they exist. */
    public void requireWrite(long lease, Caller caller) throws KvException {
        try (var view = store.view()) {
            mvcc.access(view, StoreState.of(view), caller).requireWriteOfLease(lease);
        }
    }

    public List<StoredLease> all() {
        try (var view = store.view()) {
            return LeaseRecords.all(view);
        }
    }

    /** The lease with this id, or null. */
    public @Nullable StoredLease find(long id) {
        try (var view = store.view()) {
            return LeaseRecords.get(view, id);
        }
    }

    /**
     * The keys that are attached to a lease, in order. Empty if the lease does not exist.
     *
     * @param caller needs permission to read all of them
     * @param limit limits the memory; a longer list is refused
     */
    public List<ByteString> keysOf(long lease, Caller caller, ResponseLimit limit) throws KvException {
        var answer = ResponseSize.in(limit);
        var keys = new ArrayList<ByteString>();
        try (var view = store.view()) {
            mvcc.access(view, StoreState.of(view), caller).requireReadOfLease(lease);
            LeaseRecords.forEachKey(
                    view, lease, ByteString.EMPTY, key -> answer.add(KEY_OVERHEAD_BYTES + key.size()) && keys.add(key));
        }
        answer.requireComplete();
        return keys;
    }

    /** Sets the listener for leases. It receives all existing leases immediately, and every change from then on. */
    public void listen(LeaseListener newListener) {
        synchronized (leaseNews) {
            leaseListener = newListener;
            newListener.replaced(all());
        }
    }

    /** Commits a batch, together with the news about its leases. */
    void commit(StoreTransaction transaction, BatchLeases changed) {
        synchronized (leaseNews) {
            transaction.commit();
            leaseCount = changed.count();
            long change = changed.update(weights);
            if (change != 0) {
                setTotalWeight(totalWeight + change);
            }
            changed.tell(leaseListener);
        }
    }

    /** A snapshot has replaced the store's contents. */
    void replaced() {
        synchronized (leaseNews) {
            var all = all();
            leaseCount = all.size();
            try (var view = store.view()) {
                loadWeights(view);
            }
            leaseListener.replaced(all);
        }
    }
}
