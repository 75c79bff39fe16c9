package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers how many keys intervals have, and how many remain after each page. Every page's response contains such a
 * count, so without this class a paged listing would count the remaining keys again for each page.
 *
 * <p>A count belongs to a committed revision. So it stays correct on all members, even after a compaction, and is never
 * invalidated. Old counts are dropped to limit memory. Safe for use by any thread.
 */
public final class PageCounts {
    /** Processing an event costs about as much as reading this many keys. */
    static final int KEYS_PER_EVENT = 4;

    private static final int MAX_PLACES = 256;

    /** Intervals with longer keys are not remembered, to save memory. */
    private static final int MAX_KEY_BYTES = 1 << 10;

    private record Place(long revision, Interval interval) {

        boolean isTailOf(Interval other) {
            return interval.rangeEnd().equals(other.rangeEnd())
                    && Interval.ORDER.compare(interval.key(), other.key()) >= 0;
        }
    }

    /** Counts ordered by their last use at their own revision, so that each of several listings keeps its latest count. */
    private static final class Counts extends LinkedHashMap<Place, Long> {
        private static final long serialVersionUID = 1;

        Counts() {
            super(16, 0.75f, true);
        }

        @Override
        protected boolean removeEldestEntry(Map.Entry<Place, Long> eldest) {
            return size() > MAX_PLACES;
        }
    }

    /**
     * Counts of whole intervals, with which listings begin. Kept separately, so that a long listing does not displace
     * its own first count.
     */
    private final Counts whole = new Counts();

    /** Counts of the keys after a page. */
    private final Counts behindPages = new Counts();

    /** Counts that long walks have left on their way. Kept separately, so that they do not displace those of listings. */
    private final Counts tails = new Counts();

    /**
     * A remembered count.
     *
     * @param from the first counted key; the counted interval ends where the requested one does
     * @param revision the revision at which it was counted
     * @param count the number of keys from there on
     */
    record Known(ByteString from, long revision, long count) {

        /** How many keys need not be read at a later revision thanks to this count, if each revision has one event. */
        private long saving(long later) {
            return count - (later - revision) * KEYS_PER_EVENT;
        }
    }

    /** Stores the number of keys in an interval at a committed revision. */
    synchronized void remember(Interval interval, long revision, long count) {
        var place = new Place(revision, interval);
        if (isShort(interval) && !behindPages.containsKey(place)) {
            whole.put(place, count);
        }
    }

    /** Stores the number of keys after a page. */
    synchronized void rememberRest(Interval rest, long revision, long count) {
        if (isShort(rest)) {
            behindPages.put(new Place(revision, rest), count);
        }
    }

    /** Stores the number of keys in a tail of an interval that was counted. */
    synchronized void rememberTail(Interval tail, long revision, long count) {
        if (isShort(tail)) {
            tails.put(new Place(revision, tail), count);
        }
    }

    private static boolean isShort(Interval interval) {
        return interval.key().size() + interval.rangeEnd().size() <= MAX_KEY_BYTES;
    }

    /**
     * The count at this revision with the same end that begins closest to the interval's first key, at or before it; or
     * null.
     */
    synchronized @Nullable Known nearest(Interval interval, long revision) {
        Known one = nearest(whole, interval, revision);
        Known other = nearest(behindPages, interval, revision);
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return Interval.ORDER.compare(one.from(), other.from()) >= 0 ? one : other;
    }

    private static @Nullable Known nearest(Counts counts, Interval interval, long revision) {
        Place nearest = null;
        for (Place place : counts.keySet()) {
            if (place.revision() == revision
                    && place.interval().rangeEnd().equals(interval.rangeEnd())
                    && Interval.ORDER.compare(place.interval().key(), interval.key()) <= 0
                    && (nearest == null
                            || Interval.ORDER.compare(
                                            place.interval().key(),
                                            nearest.interval().key())
                                    > 0)) {
                nearest = place;
            }
        }
        Long count = nearest == null ? null : counts.get(nearest); // get marks it as used
        return nearest == null || count == null
                ? null
                : new Known(nearest.interval().key(), revision, count);
    }

    /**
     * The count of this interval or of a tail of it that saves the most work; or null if none saves any. The newest one
     * of exactly this interval is preferred, because older ones promise too much after a delete of many keys.
     *
     * @param revision the highest revision of the count
     * @param least its lowest revision
     */
    synchronized @Nullable Known tail(Interval interval, long revision, long least) {
        Known exact = null;
        Known best = null;
        for (Counts counts : List.of(whole, behindPages, tails)) {
            for (var entry : counts.entrySet()) {
                Place place = entry.getKey();
                if (place.revision() > revision || place.revision() < least || !place.isTailOf(interval)) {
                    continue;
                }
                var known = new Known(place.interval().key(), place.revision(), entry.getValue());
                if (place.interval().equals(interval) && (exact == null || known.revision() > exact.revision())) {
                    exact = known;
                }
                if (known.saving(revision) > (best == null ? 0 : best.saving(revision))) {
                    best = known;
                }
            }
        }
        return exact != null && exact.saving(revision) > 0 ? exact : best;
    }
}
