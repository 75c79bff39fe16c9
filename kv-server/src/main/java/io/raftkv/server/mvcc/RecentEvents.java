package io.raftkv.server.mvcc;

import java.util.ArrayList;
import java.util.List;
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

    private static final Events DISCARDED = new Events(0);

    /** The events of one revision. */
    private static final class Events {
        private final long revision;
        private final List<StoredVersion> versions = new ArrayList<>(1);
        private long bytes;

        Events(long revision) {
            this.revision = revision;
        }
    }

    /** Collects the events of a batch, whose revisions must follow each other. Not thread-safe. */
    public static final class Batch {
        private final long maxBytes;
        private final List<Events> revisions = new ArrayList<>();
        private long bytes;

        private Batch(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        void add(long revision, StoredVersion version) {
            long size = OVERHEAD_BYTES + version.key().length + version.stored().length;
            bytes += size;
            if (bytes > maxBytes) {
                revisions.clear(); // an incomplete batch is useless
                return;
            }
            if (revisions.isEmpty() || revisions.getLast().revision != revision) {
                revisions.add(new Events(revision));
            }
            revisions.getLast().versions.add(version);
            revisions.getLast().bytes += size;
        }
    }

    private final long maxBytes;

    /** Without a gap, oldest first. The first {@link #discarded} elements are empty, and are removed together. */
    private final List<Events> revisions = new ArrayList<>();

    private int discarded;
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
        revisions.addAll(batch.revisions);
        bytes += batch.bytes;
        while (bytes > maxBytes) {
            bytes -= revisions.set(discarded++, DISCARDED).bytes;
        }
        if (discarded > revisions.size() / 2) {
            revisions.subList(0, discarded).clear();
            discarded = 0;
        }
    }

    /** Discards all events. Called when the store is replaced. */
    public synchronized void clear() {
        revisions.clear();
        discarded = 0;
        bytes = 0;
    }

    /**
     * The events from revision {@code revision} on, oldest first; null if they are not in memory.
     *
     * @param maxEvents after this many events, no further revision is added
     */
    synchronized @Nullable List<StoredVersion> from(long revision, int maxEvents) {
        long first = revisions.isEmpty() ? -1 : revisions.size() - 1 - (revisions.getLast().revision - revision);
        if (first < discarded || first >= revisions.size()) {
            return null;
        }
        var events = new ArrayList<StoredVersion>();
        for (int i = (int) first; i < revisions.size() && events.size() < maxEvents; i++) {
            events.addAll(revisions.get(i).versions);
        }
        return events;
    }
}
