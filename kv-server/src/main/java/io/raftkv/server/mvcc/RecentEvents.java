package io.raftkv.server.mvcc;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The events of the latest revisions, kept in memory so that watches that are up to date do not read them from the
 * store. Compaction does not remove them. If a client compacts immediately after a write, the watches that are up to
 * date still receive the event.
 *
 * <p>The size in bytes is limited; the oldest revisions are discarded first. Thread-safe.
 */
public final class RecentEvents {

    /** The estimated memory of an event in addition to its bytes: its objects and their entries in lists. */
    private static final long OVERHEAD_BYTES = 120;

    /** The events of one revision. */
    private record Events(List<StoredVersion> versions, long bytes) {}

    /** Collects the events of a batch. Not thread-safe. */
    public static final class Batch {
        private final long maxBytes;
        private final NavigableMap<Long, List<StoredVersion>> revisions = new TreeMap<>();
        private long bytes;

        private Batch(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        void add(long revision, StoredVersion version) {
            bytes += sizeOf(version);
            if (bytes <= maxBytes) {
                revisions.computeIfAbsent(revision, unused -> new ArrayList<>()).add(version);
            } else {
                revisions.clear(); // an incomplete batch is useless
            }
        }
    }

    private final long maxBytes;
    private final NavigableMap<Long, Events> revisions = new TreeMap<>();
    private long bytes;

    /** Creates an empty collection that keeps about {@code maxBytes}. */
    public RecentEvents(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public Batch newBatch() {
        return new Batch(maxBytes);
    }

    /** Adds the events of a committed batch. */
    public synchronized void add(Batch batch) {
        if (batch.bytes > maxBytes) {
            clear();
            return;
        }
        batch.revisions.forEach((revision, versions) -> {
            long size = versions.stream().mapToLong(RecentEvents::sizeOf).sum();
            revisions.put(revision, new Events(versions, size));
            bytes += size;
        });
        while (bytes > maxBytes) {
            bytes -= revisions.pollFirstEntry().getValue().bytes();
        }
    }

    /** Discards all events. Called when the store is replaced. */
    public synchronized void clear() {
        revisions.clear();
        bytes = 0;
    }

    /**
     * The events from revision {@code revision} on, oldest first; null if they are not in memory.
     *
     * @param maxEvents after this many events, no further revision is added
     */
    synchronized @Nullable List<StoredVersion> from(long revision, int maxEvents) {
        if (!revisions.containsKey(revision)) {
            return null;
        }
        var events = new ArrayList<StoredVersion>();
        for (Events next : revisions.tailMap(revision, true).values()) {
            if (events.size() >= maxEvents) {
                break;
            }
            events.addAll(next.versions());
        }
        return events;
    }

    private static long sizeOf(StoredVersion version) {
        return OVERHEAD_BYTES + version.key().length + version.stored().length;
    }
}
