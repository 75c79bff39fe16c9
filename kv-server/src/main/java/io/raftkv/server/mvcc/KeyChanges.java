package io.raftkv.server.mvcc;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The latest creations and deletions of keys. Of the older ones, it keeps only sums for neighbouring changes of a revision, so that a bulk load or a mass
 * deletion does not displace everything before it. An {@code end} is exclusive, and null for none. Not thread-safe.
 */
final class KeyChanges {
    /** The memory of a change in addition to its keys. */
    private static final int CHANGE_BYTES = 56;

    /** After an interval has been narrowed, other sums may reach across its new ends. */
    private static final int MAX_NARROWINGS = 4;

    /** How the number of keys from {@code first} to {@code last}, inclusive, has changed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Change(byte[] first, byte[] last, long revision, int difference) {
        boolean isInside(byte[] start, byte @Nullable [] end) {
            return Arrays.compareUnsigned(first, start) >= 0 && (end == null || Arrays.compareUnsigned(last, end) < 0);
        }

        boolean isOutside(byte[] start, byte @Nullable [] end) {
            return Arrays.compareUnsigned(last, start) < 0 || (end != null && Arrays.compareUnsigned(first, end) >= 0);
        }

        Change plus(Change other) {
            return new Change(
                    Arrays.compareUnsigned(first, other.first) <= 0 ? first : other.first,
                    Arrays.compareUnsigned(last, other.last) >= 0 ? last : other.last,
                    revision,
                    difference + other.difference);
        }
    }

    /** How the number of keys from {@code start} to {@code end} has changed. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Difference(byte[] start, byte @Nullable [] end, long keys) {}

    private final long maxBytes;
    private final int keysPerSum;

    /** Of one key each, oldest first. */
    private final Deque<Change> singles = new ArrayDeque<>();

    /** Those before them, oldest first. */
    private final Deque<Change> sums = new ArrayDeque<>();

    private long singlesAfter;
    private long singleBytes;
    private long sumsAfter;
    private long sumBytes;

    /** Begins after a revision. The sums take up to half of {@code maxBytes} in addition. */
    KeyChanges(long maxBytes, int keysPerSum, long revision) {
        this.keysPerSum = keysPerSum;
        this.maxBytes = maxBytes;
        this.singlesAfter = revision;
        this.sumsAfter = revision;
    }

    /** {@code difference} is 1 for a new key, and -1 for a deleted one. */
    void add(byte[] key, long revision, int difference) {
        singles.add(new Change(key, key, revision, difference));
        singleBytes += CHANGE_BYTES + key.length;
        while (singleBytes > maxBytes) {
            Change oldest = singles.remove();
            singleBytes -= CHANGE_BYTES + oldest.first.length;
            singlesAfter = oldest.revision;
            addToSums(oldest);
        }
    }

    private void addToSums(Change change) {
        Change sum = change;
        if (!sums.isEmpty()
                && sums.getLast().revision == change.revision
                && Math.abs(sums.getLast().difference) < keysPerSum) {
            sumBytes -= bytesOf(sums.getLast());
            sum = sums.removeLast().plus(change);
        }
        sums.add(sum);
        sumBytes += bytesOf(sum);
        while (sumBytes > maxBytes / 2) {
            sumsAfter = sums.getFirst().revision;
            sumBytes -= bytesOf(sums.remove());
        }
    }

    private static long bytesOf(Change sum) {
        return (long) CHANGE_BYTES + sum.first.length + sum.last.length;
    }

    /** Whether each key is known that has changed after a revision. */
    boolean knowsKeysAfter(long revision) {
        return revision >= singlesAfter;
    }

    /**
     * What has changed after one revision and up to another. If sums reach across the ends of the interval, the result is for a part
     * without them. Null if there is no such part, or the changes are forgotten.
     */
    @Nullable
    Difference difference(byte[] start, byte @Nullable [] end, long after, long upTo) {
        byte[] from = start;
        byte[] to = end;
        for (int i = 0;
                i <= MAX_NARROWINGS && after >= sumsAfter && (to == null || Arrays.compareUnsigned(from, to) < 0);
                i++) {
            Change across = across(from, to, after, upTo);
            if (across == null) {
                return new Difference(from, to, sum(sums, from, to, after, upTo) + sum(singles, from, to, after, upTo));
            } else if (Arrays.compareUnsigned(across.first, from) < 0) {
                from = Arrays.copyOf(across.last, across.last.length + 1);
            } else {
                to = across.first;
            }
        }
        return null;
    }

    private @Nullable Change across(byte[] start, byte @Nullable [] end, long after, long upTo) {
        return sums.reversed().stream()
                .takeWhile(sum -> sum.revision > after)
                .filter(sum -> sum.revision <= upTo && !sum.isInside(start, end) && !sum.isOutside(start, end))
                .findFirst()
                .orElse(null);
    }

    /** How the number of keys has changed since a revision, if {@linkplain #knowsKeysAfter its keys are known}. */
    long differenceAfter(long revision, byte[] start, byte @Nullable [] end) {
        return sum(singles, start, end, revision, Long.MAX_VALUE);
    }

    private static long sum(Deque<Change> changes, byte[] start, byte @Nullable [] end, long after, long upTo) {
        long sum = 0;
        for (Change change : changes.reversed()) {
            if (change.revision <= after) {
                break;
            }
            sum += change.revision <= upTo && change.isInside(start, end) ? change.difference : 0;
        }
        return sum;
    }

    /** The keys that were created after a revision; null if they are not known, or there are more than {@code maxChanges} to check. */
    @Nullable
    List<byte[]> created(byte[] start, byte[] end, long after, long maxChanges) {
        if (!knowsKeysAfter(after)) {
            return null;
        }
        var created = new ArrayList<byte[]>();
        long checked = 0;
        for (Change change : singles.reversed()) {
            if (change.revision <= after) {
                break;
            } else if (++checked > maxChanges) {
                return null;
            } else if (change.difference > 0 && change.isInside(start, end)) {
                created.add(change.first);
            }
        }
        return created;
    }
}
