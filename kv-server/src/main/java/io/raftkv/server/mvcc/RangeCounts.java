package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The number of keys in each of some thousand consecutive ranges, so that a count reads only the keys at its two ends.
 *
 * <p>The applier adjusts a range whenever it creates or deletes a key. The latest {@link KeyChanges} are taken
 * back for a count at an earlier revision. For a still earlier one, only the ranges that have not changed since are known.
 * Nothing is stored: after a start, {@link #step} counts all keys in the background.
 *
 * <p>The same changes keep the {@link KeyGaps} up to date. Thread-safe.
 */
public final class RangeCounts {
    /** Beyond about so many ranges, they become longer instead. */
    private static final int RANGES = 16_384;

    /** A range has a key for every so many bytes of the next one's start, which limits the memory if keys are long. */
    private static final int START_BYTES_PER_KEY = 8;

    private static final int RANGES_PER_STEP = 256;

    /** After so many deletions, a range is scanned in the background, so that no client has to find its gaps. */
    private static final int DELETIONS_PER_SCAN = 1_024;

    /** Stepping over fewer deleted keys is about as fast as a seek. */
    private static final int MIN_KEYS_PER_GAP = 8;

    /** Checking so many changes takes about as long as stepping over one deleted key. */
    private static final int CHANGES_PER_KEY = 64;

    /** For so many revisions, the gaps that hold only at that revision are kept. */
    private static final int PAST_REVISIONS = 4;

    private static final byte[] LOWEST_KEY = {0};

    /** The keys from {@code start} to the start of the next range. */
    private static final class Range {
        final byte[] start;

        /** Includes the changes of a batch that is not committed yet. */
        long count;

        /** No later revision has changed the count. */
        long changedAt;

        /** Only the last range can be uncounted. Its count means nothing then. */
        boolean isCounted;

        /** Its count after the last split. That is more than usual if its keys are too long to start ranges. */
        long unsplitCount;

        /** Its deletions since it was last scanned. */
        long deletions;

        Range(byte[] start, long changedAt) {
            this.start = start;
            this.changedAt = changedAt;
        }
    }

    /**
     * What is known of an interval.
     *
     * @param count the number of its keys outside of {@code unknown}
     */
    record Known(long count, List<Interval> unknown) {}

    private final int minKeysPerRange;
    private final long maxChangeBytes;
    private final NavigableMap<byte[], Range> ranges = new TreeMap<>(Arrays::compareUnsigned);
    private final KeyGaps gaps;

    /** Gaps at exactly one revision each, which no later write changes. The least recently used revision comes first. */
    private final SequencedMap<Long, KeyGaps> pastGaps = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private final Set<Range> toScan = new LinkedHashSet<>();

    private KeyChanges changes;

    /** The sum of the counted ranges. */
    private long total;

    /** Of all keys that were counted or created, in bytes. Deletions do not lower it. */
    private int longestKey;

    /** Knows nothing yet about a store that has this revision. */
    public RangeCounts(int minKeysPerRange, long maxChangeBytes, long revision) {
        this.minKeysPerRange = minKeysPerRange;
        this.maxChangeBytes = maxChangeBytes;
        // About 1,000 revisions by default, and few enough for a simulation with small limits to join gaps.
        this.gaps = new KeyGaps(maxChangeBytes, /* minAgeToJoin= */ 16L * minKeysPerRange);
        this.changes = new KeyChanges(maxChangeBytes, fewKeys(), revision);
        clear(revision);
    }

    /** Forgets everything, because a batch was discarded or a snapshot installed. The store now has this revision. */
    public synchronized void clear(long revision) {
        var all = new Range(LOWEST_KEY, revision);
        all.isCounted = revision == StoreState.EMPTY.revision();
        ranges.clear();
        ranges.put(all.start, all);
        toScan.clear();
        gaps.clear();
        pastGaps.clear();
        changes = new KeyChanges(maxChangeBytes, fewKeys(), revision);
        total = 0;
        longestKey = 0;
        splitLaterIfLong(all);
    }

    /** Called by the applier before it commits: {@code difference} is 1 for a new key, and -1 for a deleted one. */
    synchronized void change(ByteString userKey, long revision, int difference) {
        byte[] key = userKey.toByteArray();
        var found = ranges.floorEntry(key);
        if (found == null) {
            return; // the empty key, which no interval contains
        }
        Range range = found.getValue();
        range.count += difference;
        range.changedAt = revision;
        total += range.isCounted ? difference : 0;
        changes.add(key, revision, difference);
        if (difference > 0) {
            gaps.split(key);
            noteLength(key.length);
            splitLaterIfLong(range);
            return;
        }
        countDeletions(range, 1);
        if (isShort(range)) {
            mergeIfShort(found, ranges.higherEntry(range.start), revision);
            mergeIfShort(ranges.lowerEntry(range.start), found, revision);
        }
    }

    private void countDeletions(Range range, long deletions) {
        range.deletions += deletions;
        if (range.deletions >= DELETIONS_PER_SCAN) {
            toScan.add(range);
        }
    }

    /** How many absent keys in a row are worth a call of {@link #addGap}. */
    int minKeysPerGap() {
        return Math.min(MIN_KEYS_PER_GAP, minKeysPerRange);
    }

    /**
     * Records that a scan has found no key from {@code start} to {@code end}, exclusive, at a revision as for {@link #of}. It has passed
     * so many deleted keys, and so many with later versions.
     */
    synchronized void addGap(ByteString start, ByteString end, long deletedKeys, long newerKeys, long revision) {
        byte[] from = start.isEmpty() ? LOWEST_KEY : start.toByteArray();
        byte[] to = end.toByteArray();
        boolean lasts = deletedKeys >= minKeysPerGap() && addLastingGap(from, to, deletedKeys, revision);
        if (!lasts || newerKeys >= minKeysPerGap()) { // either way, there is a later revision, so this one is complete
            pastGaps.computeIfAbsent(revision, _ -> new KeyGaps(maxChangeBytes / 4 / PAST_REVISIONS, 0))
                    .add(from, to, revision);
            if (pastGaps.size() > PAST_REVISIONS) {
                pastGaps.pollFirstEntry();
            }
        }
    }

    /** Returns false, and does nothing, if the later changes are unknown, or checking them would take longer than the scan did. */
    private boolean addLastingGap(byte[] from, byte[] to, long deletedKeys, long revision) {
        var created = changes.created(from, to, revision, deletedKeys * CHANGES_PER_KEY);
        if (created == null) {
            return false;
        }
        gaps.add(from, to, revision);
        created.forEach(gaps::split);
        return true;
    }

    /** See {@link KeyGaps#end}; the revision is as for {@link #of}. */
    synchronized @Nullable ByteString endOfGap(ByteString key, long revision) {
        KeyGaps past = pastGaps.get(revision);
        byte[] end = past == null ? null : past.end(key.toByteArray(), revision);
        if (end == null) {
            end = gaps.end(key.toByteArray(), revision);
        }
        return end == null ? null : wrap(end);
    }

    private long keysPerRange() {
        return Math.max(minKeysPerRange, total / RANGES);
    }

    private void splitLaterIfLong(Range range) {
        if (!range.isCounted || range.count > 2 * Math.max(keysPerRange(), range.unsplitCount)) {
            toScan.add(range);
        }
    }

    private boolean isShort(Range range) {
        return range.isCounted && range.count <= keysPerRange() / 4;
    }

    /** Only short ranges are merged, so that the tombstones of a large deletion do not slow down the counts of their neighbors. */
    private void mergeIfShort(
            Map.@Nullable Entry<byte[], Range> first, Map.@Nullable Entry<byte[], Range> second, long revision) {
        if (first != null && second != null && isShort(first.getValue()) && isShort(second.getValue())) {
            first.getValue().count += second.getValue().count;
            first.getValue().changedAt = revision;
            countDeletions(first.getValue(), second.getValue().deletions);
            toScan.remove(second.getValue());
            ranges.remove(second.getKey());
        }
    }

    /** The number of all keys, or {@link Long#MAX_VALUE} while they are being counted. */
    public synchronized long total() {
        return ranges.lastEntry().getValue().isCounted ? total : Long.MAX_VALUE;
    }

    private synchronized void noteLength(int keyBytes) {
        longestKey = Math.max(longestKey, keyBytes);
    }

    /** No key has more bytes; {@link Integer#MAX_VALUE} while they are being counted. */
    public synchronized int maxKeyBytes() {
        return total() == Long.MAX_VALUE ? Integer.MAX_VALUE : longestKey;
    }

    /** Whether an interval is known to have no more keys than a few ranges usually do. */
    public synchronized boolean hasFewKeys(Interval interval) {
        byte[] first = ranges.floorKey(interval.key().toByteArray());
        if (first == null) {
            return false;
        }
        long keys = 0;
        for (Range range : ranges.tailMap(first).values()) {
            if (Interval.compareEnd(interval.endKey(), wrap(range.start)) <= 0) {
                break;
            }
            keys += range.count + 1; // an empty one may be full of tombstones
            if (!range.isCounted || keys > 8 * keysPerRange()) {
                return false;
            }
        }
        return true;
    }

    /** Whether only the ends of an interval are unknown at this revision. */
    synchronized boolean knowsAll(long revision) {
        return changes.knowsKeysAfter(revision) && total() != Long.MAX_VALUE;
    }

    /** What is known of an interval at a committed revision, or at the one that the calling applier is writing. */
    synchronized Known of(Interval interval, long revision) {
        byte[] first = ranges.ceilingKey(interval.key().toByteArray());
        ByteString end = interval.endKey();
        byte[] last = end.equals(Interval.NO_END) ? ranges.lastKey() : ranges.floorKey(end.toByteArray());
        if (interval.key().isEmpty() || first == null || last == null || Arrays.compareUnsigned(first, last) >= 0) {
            return new Known(0, List.of(interval));
        }
        boolean hasChanges = changes.knowsKeysAfter(revision);
        long count = hasChanges ? -differenceAfter(revision, first, last) : 0;
        var unknown = new ArrayList<Interval>();
        ByteString unknownFrom = interval.key();
        for (Range range : ranges.subMap(first, last).values()) {
            if (hasChanges || range.changedAt <= revision) {
                count += range.count;
                if (unknownFrom != null && !unknownFrom.equals(wrap(range.start))) {
                    unknown.add(Interval.between(unknownFrom, wrap(range.start)));
                }
                unknownFrom = null;
            } else if (unknownFrom == null) {
                unknownFrom = wrap(range.start);
            }
        }
        Range atEnd = Objects.requireNonNull(ranges.get(last));
        if (unknownFrom == null
                && atEnd.isCounted
                && atEnd.changedAt <= revision
                && (atEnd.count == 0 || end.equals(Interval.NO_END))) {
            return new Known(count + atEnd.count, unknown);
        }
        unknown.add(Interval.between(unknownFrom == null ? wrap(last) : unknownFrom, end));
        return new Known(count, unknown);
    }

    /** As many keys as a few ranges have in a small store. Reading them is no slower than checking all changes. */
    int fewKeys() {
        return 8 * minKeysPerRange;
    }

    /** See {@link KeyChanges#difference}. */
    synchronized KeyChanges.@Nullable Difference difference(Interval interval, long revision, long later) {
        ByteString end = interval.endKey();
        return changes.difference(
                interval.key().toByteArray(), end.equals(Interval.NO_END) ? null : end.toByteArray(), revision, later);
    }

    private long differenceAfter(long revision, byte[] start, byte @Nullable [] end) {
        return changes.differenceAfter(revision, start, end);
    }

    /** Whether {@link #step} has something to do. */
    synchronized boolean hasWork() {
        return !toScan.isEmpty();
    }

    /**
     * Scans some ranges that are long, uncounted or have many deletions, and splits the long ones. For use by one thread, and not
     * while a snapshot is installed.
     *
     * @return whether there is more to do
     */
    boolean step(OrderedStore store) {
        if (!hasWork()) {
            return false;
        }
        try (var view = store.view();
                var keys = view.cursor(Space.KEYS)) {
            long revision = StoreState.of(view).revision();
            int done = 0;
            while (done < RANGES_PER_STEP && splitNext(keys, revision)) {
                done++;
            }
        }
        return hasWork();
    }

    /**
     * Reads the keys without the lock. A merge meanwhile either removes the range or moves its end further, so a key that is
     * found is still in it. Returns false if there is nothing to split, or that needs a newer revision.
     */
    private boolean splitNext(Cursor keys, long revision) {
        Range range;
        byte[] end;
        long wanted;
        synchronized (this) {
            if (toScan.isEmpty()) {
                return false;
            }
            range = toScan.iterator().next();
            end = ranges.higherKey(range.start);
            wanted = keysPerRange();
        }
        var scan = new KeyScan(
                keys, Interval.between(wrap(range.start), end == null ? Interval.NO_END : wrap(end)), revision, this);
        long count = 0;
        for (; scan.next(); count++) {
            noteLength(scan.userKey().size());
            if (count >= wanted && scan.userKey().size() <= count * START_BYTES_PER_KEY) {
                return split(range, scan.userKey().toByteArray(), count, revision);
            }
        }
        return split(range, null, count, revision);
    }

    /** Ends a range before a key, or leaves it whole if that is null. Up to there, it had so many keys at the revision. */
    private synchronized boolean split(Range range, byte @Nullable [] key, long countThen, long revision) {
        // The range has changed since the revision, and not all those changes are known any more.
        boolean isOutdated = !changes.knowsKeysAfter(revision) && revision < range.changedAt;
        if (isOutdated || !toScan.remove(range)) {
            return false;
        }
        long deletions = range.deletions;
        range.deletions = 0;
        if (key == null && range.isCounted) {
            range.unsplitCount = countThen;
            splitLaterIfLong(range);
            return !toScan.contains(range); // otherwise it has grown after the revision
        }
        long count = countThen + differenceAfter(revision, range.start, key);
        if (key != null) {
            var rest = new Range(key, range.changedAt);
            rest.count = range.count - count;
            rest.isCounted = range.isCounted;
            ranges.put(key, rest);
            splitLaterIfLong(rest);
            countDeletions(rest, deletions); // the scan has not seen that part
        }
        total += range.isCounted ? 0 : count;
        range.count = count;
        range.isCounted = true;
        range.unsplitCount = countThen;
        splitLaterIfLong(range);
        return true;
    }

    private static ByteString wrap(byte[] key) {
        return UnsafeByteOperations.unsafeWrap(key);
    }
}
