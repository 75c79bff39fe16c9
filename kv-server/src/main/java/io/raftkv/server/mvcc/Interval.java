package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.Space;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a request: a single key if {@code rangeEnd} is empty, all keys from {@code key} on if it is one zero
 * byte, otherwise the keys from {@code key}, inclusive, to {@code rangeEnd}, exclusive. The interval is empty if the
 * end is not greater than the key.
 *
 * @param key the first key
 * @param rangeEnd the end as in the request
 */
public record Interval(ByteString key, ByteString rangeEnd) {
    /** The order of keys. */
    public static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[] {0});

    /** Appended to a key, gives the next possible key. */
    private static final ByteString LOWEST_SUFFIX = ByteString.copyFrom(new byte[] {0});

    /** The end of an interval without upper bound. */
    public static final ByteString NO_END = ByteString.EMPTY;

    /** The keys from {@code key} to {@code end}, exclusive, or without upper bound if that is {@link #NO_END}. */
    public static Interval between(ByteString key, ByteString end) {
        return new Interval(key, end.equals(NO_END) ? UNBOUNDED : end);
    }

    /** The next possible key. */
    static ByteString keyAfter(ByteString key) {
        return key.concat(LOWEST_SUFFIX);
    }

    /** Compares an end, which may be {@link #NO_END}, with a key. */
    public static int compareEnd(ByteString end, ByteString key) {
        return end.equals(NO_END) ? 1 : ORDER.compare(end, key);
    }

    /** The end that is further away. */
    public static ByteString laterEnd(ByteString one, ByteString other) {
        return other.equals(NO_END) || compareEnd(one, other) < 0 ? other : one;
    }

    /** The first key after this interval, or {@link #NO_END}. */
    public ByteString endKey() {
        if (isSingleKey()) {
            return keyAfter(key);
        }
        return isUnbounded() ? NO_END : rangeEnd;
    }

    /** Whether this interval contains no keys. */
    public boolean isEmpty() {
        return compareEnd(endKey(), key) <= 0;
    }

    boolean isSingleKey() {
        return rangeEnd.isEmpty();
    }

    /** The part of this interval after one of its keys. */
    Interval after(ByteString last) {
        return new Interval(keyAfter(last), isSingleKey() ? endKey() : rangeEnd);
    }

    /** A position in {@link Space#KEYS} before all versions of this interval that are not newer than the revision. */
    byte[] start(long revision) {
        return isSingleKey() ? VersionKey.newestUpTo(key, revision) : VersionKey.prefix(key);
    }

    /** The first position in {@link Space#KEYS} after this interval, or null if it has no upper bound. */
    byte @Nullable [] end() {
        if (isSingleKey()) {
            return VersionKey.afterAllVersions(key);
        }
        return isUnbounded() ? null : VersionKey.prefix(rangeEnd);
    }

    private boolean isUnbounded() {
        return rangeEnd.equals(UNBOUNDED);
    }
}
