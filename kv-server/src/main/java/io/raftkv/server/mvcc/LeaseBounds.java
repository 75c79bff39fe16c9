package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Remembers for recently used leases some intervals that contain all their keys. A put with a lease needs the right to write those
 * keys, and reading them again would step over every key that has left the lease. Only the applier uses it. Thread-safe.
 */
public final class LeaseBounds {
    private static final int MAX_LEASES = 1_024;

    /** The least recently used comes first. */
    private final SequencedMap<Long, Intervals> bounds = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    /** Whether this very instance of intervals is known to contain all keys of a lease. */
    public synchronized boolean isInside(long lease, Intervals intervals) {
        return intervals.equals(bounds.get(lease));
    }

    /** Records that intervals, which nobody changes any more, contain all keys of a lease. */
    public synchronized void foundInside(long lease, Intervals intervals) {
        bounds.put(lease, intervals);
        if (bounds.size() > MAX_LEASES) {
            bounds.pollFirstEntry();
        }
    }

    synchronized void attached(long lease, ByteString key) {
        bounds.computeIfPresent(lease, (_, intervals) -> intervals.contains(key) ? intervals : null);
    }

    /** Forgets everything. */
    public synchronized void clear() {
        bounds.clear();
    }
}
