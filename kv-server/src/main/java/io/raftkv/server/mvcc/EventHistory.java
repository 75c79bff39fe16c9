package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A part of the store's history: the events of consecutive revisions, in order and without incomplete revisions. Close
 * it soon, because it keeps old data from being freed. Not thread-safe.
 */
public final class EventHistory implements AutoCloseable {
    /** A part of this size gets no further revision. */
    private static final long ENOUGH_BYTES = 4 << 20;

    /** The objects of an event, besides its key and value. */
    private static final int EVENT_BYTES = 200;

    /** Reading so much counts as one more event, so that passing long unwanted ones ends a part, too. */
    private static final int READ_BYTES_PER_EVENT = 16 << 10;

    private static final byte[] NOT_READ = {};

    /**
     * What to read.
     *
     * @param maxEvents after this many events, wanted or not, no further revision is added
     * @param maxBytes the most memory for the wanted events of one revision; see {@link #isTooLarge}
     * @param isWanted the others may be left out. It must not look at the value, which is not read yet
     */
    public record Wanted(int maxEvents, long maxBytes, Predicate<PastEvent> isWanted) {}

    private final OrderedStore store;
    private final long from;
    private final List<PastEvent> events = new ArrayList<>();
    private final long nextRevision;
    private @Nullable ReadView view;
    private @Nullable Cursor keys;
    private long compactedRevision = StoreState.NEVER_COMPACTED;

    private boolean isTooLarge;

    /** Reads the events from revision {@code from} on. */
    public static EventHistory read(OrderedStore store, RecentEvents recent, long from, Wanted wanted) {
        var known = recent.from(from, wanted.maxEvents());
        return known == null ? new EventHistory(store, from, wanted) : new EventHistory(store, from, known);
    }

    private EventHistory(OrderedStore store, long from, List<StoredVersion> known) {
        this.store = store;
        this.from = from;
        known.forEach(version -> events.add(new PastEvent(this, version)));
        this.nextRevision = known.getLast().modRevision() + 1;
    }

    private EventHistory(OrderedStore store, long from, Wanted wanted) {
        this.store = store;
        this.from = from;
        var opened = view();
        long revision = StoreState.of(opened).revision();
        this.nextRevision = from < compactedRevision ? from : Math.max(from, readUpTo(revision, opened, wanted) + 1);
    }

    /** Returns the last revision whose events were read. */
    private long readUpTo(long revision, ReadView opened, Wanted wanted) {
        try (var revisions = opened.cursor(Space.REVISIONS)) {
            long last = from;
            long count = 0;
            long bytes = 0;
            for (boolean found = revisions.seek(Revision.firstOf(from).encode(), null);
                    found;
                    found = revisions.next()) {
                long main = Revision.decode(revisions.key()).main();
                if (main != last && (count >= wanted.maxEvents() || bytes >= ENOUGH_BYTES)) {
                    return last;
                }
                byte[] record = revisions.value();
                var withValue = EventRecord.version(record);
                var withoutValue = new StoredVersion(withValue == null ? record : withValue.key(), NOT_READ);
                if (wanted.isWanted().test(new PastEvent(this, withoutValue))) {
                    var version = withValue == null ? stored(opened, record) : withValue;
                    events.add(new PastEvent(this, version));
                    bytes += EVENT_BYTES + 2L * version.key().length + version.storedBytes();
                }
                if (bytes > wanted.maxBytes()) {
                    events.removeIf(each -> each.revision() == main);
                    isTooLarge = main == from;
                    return main - 1;
                }
                count += 1 + record.length / READ_BYTES_PER_EVENT;
                last = main;
            }
            return revision;
        }
    }

    private static StoredVersion stored(ReadView view, byte[] versionKey) {
        byte[] stored = view.get(Space.KEYS, versionKey);
        if (stored == null) {
            throw new DamagedStoreException("the store is damaged: an event of revision " + VersionKey.main(versionKey)
                    + " is recorded, but the version that it wrote is missing");
        }
        return new StoredVersion(versionKey, stored);
    }

    private ReadView view() {
        var opened = view;
        if (opened == null) {
            opened = store.view();
            view = opened;
            compactedRevision = StoreState.of(opened).compactedRevision();
        }
        return opened;
    }

    /** Whether the first requested revision has been compacted. If so, there are no events. */
    public boolean isCompacted() {
        return from < compactedRevision && events.isEmpty();
    }

    /** Whether the wanted events of the first requested revision need too much memory. If so, there are no events. */
    public boolean isTooLarge() {
        return isTooLarge;
    }

    /** The lowest revision whose events can still be read. Valid only if {@link #isCompacted()} returns true. */
    public long compactedRevision() {
        return compactedRevision;
    }

    /** The revision after the last one in this part. Not valid if {@link #isTooLarge()} returns true. */
    public long nextRevision() {
        return nextRevision;
    }

    /** The events, oldest first. */
    public List<PastEvent> events() {
        return Collections.unmodifiableList(events);
    }

    /**
     * The state of a key before a revision. Null if the key did not exist then, or if that state has been compacted.
     */
    @Nullable
    StoredVersion before(long revision, ByteString key) {
        var opened = view();
        if (revision - 1 < compactedRevision) {
            return null;
        }
        var cursor = keys;
        if (cursor == null) {
            cursor = opened.cursor(Space.KEYS);
            keys = cursor;
        }
        var scan = new KeyScan(cursor, new Interval(key, ByteString.EMPTY), revision - 1);
        return scan.next() ? scan.version().withValue(opened) : null;
    }

    @Override
    public void close() {
        if (keys != null) {
            keys.close();
        }
        if (view != null) {
            view.close();
        }
    }
}
