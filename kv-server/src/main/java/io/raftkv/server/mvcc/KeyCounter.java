package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.util.Arrays;
import java.util.HashMap;

/**
 * Counts the keys of intervals. It avoids reading all of them if it can derive the number from an earlier count with
 * the same end. This can be a count at the same revision that began shortly before, as for the previous page. Or it can
 * be a count of the interval or of a tail of it, which is updated with the events since then. A count that has to read all
 * keys also leaves the counts of some tails, for requests that begin in between.
 *
 * @param view the state to read
 * @param keys a cursor of the view over {@link Space#KEYS}, which counting moves
 * @param compactedRevision the lowest readable revision
 * @param counts the earlier counts, only of committed revisions
 */
public record KeyCounter(ReadView view, Cursor keys, long compactedRevision, PageCounts counts) {

    /** If clients use several members in turn, other pages lie between two that this member reads. */
    private static final int MAX_PAGES_BETWEEN = 10;

    /** A walk leaves at most so many counts of tails, which begin at least so many keys apart. */
    private static final int MAX_TAILS = 16;

    private static final int MIN_KEYS_BETWEEN_TAILS = 64;

    private static final long UNKNOWN = -1;

    /** The number of keys in an interval at a revision. */
    long count(Interval interval, long revision) {
        long count = known(interval, revision, 0);
        if (count == UNKNOWN) {
            count = walkToEnd(interval, revision);
        }
        counts.remember(interval, revision, count);
        return count;
    }

    /**
     * The number of keys in an interval of which a page has been read.
     *
     * @param inPage the number of keys in the page
     * @param rest the part of the interval after the page
     */
    long count(Interval interval, long revision, long inPage, Interval rest) {
        long count = known(interval, revision, inPage * MAX_PAGES_BETWEEN);
        if (count == UNKNOWN) {
            count = inPage + walkToEnd(rest, revision);
        }
        counts.remember(interval, revision, count);
        counts.rememberRest(rest, revision, count - inPage);
        return count;
    }

    private long known(Interval interval, long revision, long maxKeysBetween) {
        var nearest = counts.nearest(interval, revision);
        if (nearest != null && nearest.from().equals(interval.key())) {
            return nearest.count();
        }
        if (nearest != null) {
            long between = walk(new Interval(nearest.from(), interval.key()), revision, maxKeysBetween);
            if (between < maxKeysBetween) {
                return nearest.count() - between;
            }
        }
        var tail = counts.tail(interval, revision, compactedRevision);
        if (tail == null) {
            return UNKNOWN;
        }
        long inTail = updated(tail, interval.rangeEnd(), revision);
        if (inTail == UNKNOWN || tail.from().equals(interval.key())) {
            return inTail;
        }
        // Keys are never empty, so the later one is not the single zero byte that means "no end".
        return walk(new Interval(interval.key(), tail.from()), revision, Long.MAX_VALUE) + inTail;
    }

    /** Counts all keys of an interval, and remembers the counts of evenly spaced tails. */
    private long walkToEnd(Interval interval, long revision) {
        var scan = new KeyScan(keys, interval, revision);
        var keyAt = new HashMap<Long, ByteString>();
        long spacing = MIN_KEYS_BETWEEN_TAILS;
        long count = 0;
        for (; scan.next(); count++) {
            if (count > 0 && count % spacing == 0) {
                keyAt.put(count, scan.userKey());
            }
            if (keyAt.size() > MAX_TAILS) {
                long wider = 2 * spacing;
                keyAt.keySet().removeIf(position -> position % wider != 0);
                spacing = wider;
            }
        }
        for (var tail : keyAt.entrySet()) {
            counts.rememberTail(new Interval(tail.getValue(), interval.rangeEnd()), revision, count - tail.getKey());
        }
        return count;
    }

    /** Counts the keys of an interval, up to {@code most}. */
    private long walk(Interval interval, long revision, long most) {
        var scan = new KeyScan(keys, interval, revision);
        long count = 0;
        while (count < most && scan.next()) {
            count++;
        }
        return count;
    }

    /** Updates a count to a revision. Gives up if there are so many events that a new count is not slower. */
    private long updated(PageCounts.Known earlier, ByteString rangeEnd, long revision) {
        var interval = new Interval(earlier.from(), rangeEnd);
        long count = earlier.count();
        long eventsLeft = count / PageCounts.KEYS_PER_EVENT;
        byte[] start = interval.start(revision);
        byte[] end = interval.end();
        try (var events = view.cursor(Space.REVISIONS)) {
            boolean found = events.seek(Revision.firstOf(earlier.revision() + 1).encode());
            while (found && Revision.decode(events.key()).main() <= revision) {
                if (eventsLeft == 0) {
                    return UNKNOWN;
                }
                eventsLeft--;
                byte[] written = events.value();
                boolean isInside = Arrays.compareUnsigned(written, start) >= 0
                        && (end == null || Arrays.compareUnsigned(written, end) < 0);
                count += isInside ? change(written) : 0;
                found = events.next();
            }
        }
        return count;
    }

    /**
     * How an event changes the number of keys. Only existing keys are deleted, and the put that creates a key gives it
     * version 1.
     */
    private int change(byte[] written) {
        if (VersionKey.isTombstone(written)) {
            return -1;
        }
        byte[] stored = view.get(Space.KEYS, written);
        if (stored == null) {
            throw new DamagedStoreException("the store is damaged: it contains an event without its key");
        }
        return new StoredVersion(written, stored).version() == 1 ? 1 : 0;
    }
}
