package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.Space;
import java.util.OptionalLong;

/**
 * Counts the keys of intervals, and reads only those of which neither {@link RangeCounts} nor the count of an earlier page
 * tells.
 *
 * @param keys a cursor over {@link Space#KEYS}, which counting moves
 * @param newest the revision that the cursor sees
 * @param counts the earlier counts, only of committed revisions
 */
public record KeyCounter(Cursor keys, long newest, RangeCounts ranges, PageCounts counts) {
    /** If clients use several members in turn, other pages lie between two that this member reads. */
    private static final int MAX_PAGES_BETWEEN = 10;

    /** The number of keys in an interval at a revision. */
    long count(Interval interval, long revision) {
        return count(interval, revision, 0, interval);
    }

    /**
     * The number of keys in an interval of which a page has been read.
     *
     * @param inPage the number of keys in the page
     * @param rest the part of the interval after the page
     */
    long count(Interval interval, long revision, long inPage, Interval rest) {
        long maxKeysBetween = ranges.knowsAll(revision) ? 0 : inPage * MAX_PAGES_BETWEEN;
        long count = byEarlierPage(interval, revision, maxKeysBetween)
                .orElseGet(() -> inPage + (revision < newest ? byNewest(rest, revision) : byRanges(rest, revision)));
        counts.rememberRest(rest, revision, count - inPage);
        return count;
    }

    private OptionalLong byEarlierPage(Interval interval, long revision, long maxKeysBetween) {
        var nearest = counts.nearest(interval, revision);
        if (nearest == null) {
            return OptionalLong.empty();
        }
        if (nearest.from().equals(interval.key())) {
            return OptionalLong.of(nearest.count());
        }
        long between = walk(new Interval(nearest.from(), interval.key()), revision, maxKeysBetween);
        return between < maxKeysBetween ? OptionalLong.of(nearest.count() - between) : OptionalLong.empty();
    }

    /** The ranges are short only for the newest keys. Before a mass deletion, one of them may have had all. */
    private long byNewest(Interval interval, long revision) {
        if (ranges.hasFewKeys(interval)) {
            long count = walk(interval, revision, ranges.fewKeys());
            if (count < ranges.fewKeys()) {
                return count;
            }
        }
        var difference = ranges.difference(interval, revision, newest);
        if (difference == null) {
            return byRanges(interval, revision);
        }
        ByteString start = ByteString.copyFrom(difference.start());
        ByteString end = difference.end() == null ? Interval.NO_END : ByteString.copyFrom(difference.end());
        long before = start.equals(interval.key()) ? 0 : byRanges(Interval.between(interval.key(), start), revision);
        long after = end.equals(interval.endKey()) ? 0 : byRanges(Interval.between(end, interval.endKey()), revision);
        return before + byRanges(Interval.between(start, end), newest) - difference.keys() + after;
    }

    private long byRanges(Interval interval, long revision) {
        var known = ranges.of(interval, revision);
        long count = known.count();
        for (Interval part : known.unknown()) {
            count += walk(part, revision, Long.MAX_VALUE);
        }
        return count;
    }

    /** Counts the keys of an interval, up to {@code max}. */
    private long walk(Interval interval, long revision, long max) {
        var scan = new KeyScan(keys, interval, revision, ranges);
        long count = 0;
        while (count < max && scan.next()) {
            count++;
        }
        return count;
    }
}
