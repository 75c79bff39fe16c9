package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.OrderedStore;
import java.util.concurrent.atomic.LongAdder;

/**
 * What a store knows of its keys in memory. The applier updates all of it as it writes, before it commits. Thread-safe.
 *
 * @param largeValueBytes the sum of the values of at least 16 KiB that were put since the start
 */
public record KeyCaches(
        RecentVersions recent, RangeCounts counts, KeyFilter filter, LeaseBounds leases, LongAdder largeValueBytes) {
    private static final int LARGE_VALUE_BYTES = 16 << 10;

    /** For a store into which nothing has been put yet. */
    public KeyCaches(RecentVersions recent, RangeCounts counts, KeyFilter filter, LeaseBounds leases) {
        this(recent, counts, filter, leases, new LongAdder());
    }

    void putValue(int bytes) {
        if (bytes >= LARGE_VALUE_BYTES) {
            largeValueBytes.add(bytes);
        }
    }

    void created(ByteString key, long revision) {
        counts.change(key, revision, 1);
        filter.add(key, revision);
    }

    void deleted(ByteString key, long revision) {
        counts.change(key, revision, -1);
    }

    /** Forgets everything, because a batch was discarded or a snapshot installed. The store then has this revision. */
    public void clear(long revision) {
        recent.clear();
        counts.clear(revision);
        filter.clear();
        leases.clear();
    }

    boolean hasWork() {
        return counts.hasWork() || filter.hasWork();
    }

    /** Reads some keys in the background, and returns whether there is more to do. */
    boolean step(OrderedStore store) {
        boolean countsMore = counts.step(store);
        return filter.step(store, counts.total()) || countsMore;
    }
}
