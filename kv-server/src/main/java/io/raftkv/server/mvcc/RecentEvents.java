package io.raftkv.server.mvcc;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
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

    /** The events of one revision. */
    private record Events(long revision, List<StoredVersion> versions) {}

    /** Marks a place whose events have been discarded. */
    private static final Events DISCARDED = new Events(0, List.of());

    private static final Comparator<Events> BY_REVISION = Comparator.comparingLong(Events::revision);

    /** Collects the events of a batch. Not thread-safe. */
    public static final class Batch {
        private final long maxBytes;
        private final List<Events> revisions = new ArrayList<>();
        private long bytes;
        private boolean hasGap;

        private Batch(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        /** The estimated memory of all events that were added, kept or not. */
        public long bytes() {
            return bytes;
        }

        /** Notes that the batch skips revisions. Neither its events nor earlier ones are kept then. */
        public void skipRevisions() {
            hasGap = true;
        }

        /** Revisions must be added in ascending order. */
        void add(long revision, StoredVersion version) {
            bytes += sizeOf(version);
            if (bytes > maxBytes) {
                revisions.clear(); // an incomplete batch is useless
                return;
            }
            if (revisions.isEmpty() || revisions.getLast().revision() != revision) {
                revisions.add(new Events(revision, new ArrayList<>(1)));
            }
            revisions.getLast().versions().add(version);
        }
    }

    private final long maxBytes;

    /** In ascending order. A write touches only the ends, whereas a tree would miss the processor's cache at each level. */
    private final List<Events> revisions = new ArrayList<>();

    /** How many places at the start of the list are discarded. They are removed together. */
    private int discarded;

    private long bytes;
    private volatile boolean isWanted = true;

    /** Creates an empty collection that keeps about {@code maxBytes}. */
    public RecentEvents(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    public Batch newBatch() {
        return new Batch(maxBytes);
    }

    /** Sets whether later events are kept; at first they are. */
    public void keep(boolean wanted) {
        isWanted = wanted;
    }

    /** Adds the events of a committed batch. */
    public synchronized void add(Batch batch) {
        if (!isWanted || batch.hasGap || batch.bytes > maxBytes) {
            clear(); // the events in memory must have no gap
            return;
        }
        revisions.addAll(batch.revisions);
        bytes += batch.bytes;
        while (bytes > maxBytes) {
            for (StoredVersion version : revisions.set(discarded++, DISCARDED).versions()) {
                bytes -= sizeOf(version);
            }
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
        int first = Collections.binarySearch(revisions, new Events(revision, List.of()), BY_REVISION);
        if (first < discarded) {
            return null;
        }
        var events = new ArrayList<StoredVersion>();
        for (Events next : revisions.subList(first, revisions.size())) {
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
