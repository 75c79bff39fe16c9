package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.Space;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the keys of an interval that exist at a revision, in ascending order, with their visible versions. A
 * single key costs one seek. Versions that are older or newer than the visible one are skipped one by one, and after several steps
 * with another seek, so a key with a long history does not slow the scan down. Its neighbours probably have long histories, too, so
 * the scan seeks immediately for the next few keys. Many keys in a row that are deleted, or were created later, cost one seek, too,
 * once they are among the {@link KeyGaps}.
 */
public final class KeyScan {
    private static final int STEPS_BEFORE_SEEK = 6;
    private static final int JUMPS_AT_ONCE = 32;

    private final Cursor cursor;
    private final Interval interval;
    private final long revision;
    private final byte @Nullable [] end;
    private final @Nullable RangeCounts ranges;
    private byte @Nullable [] current;
    private boolean started;
    private boolean hasEnded;

    /** For how many more keys the scan seeks at once over the versions that are older than the visible one. */
    private int jumpsOverOlder;

    /** The same for newer versions. At an old revision, most are newer, and at a recent one, most are older. */
    private int jumpsOverNewer;

    /** How many deleted keys and gaps the current call of {@link #next} has passed. */
    private long deletedKeys;

    /** How many keys with versions after the revision it has come to. */
    private long newerKeys;

    /** It has found no key before this one. */
    private ByteString absentUpTo = ByteString.EMPTY;

    /**
     * A scan positioned before the interval.
     *
     * @param cursor a cursor over {@link Space#KEYS}, which only this scan may move until it ends
     * @param revision the revision to read at
     */
    public KeyScan(Cursor cursor, Interval interval, long revision) {
        this(cursor, interval, revision, null);
    }

    /** A scan that skips the known gaps, and reports others. The cursor must see the revision, and it must not be compacted. */
    KeyScan(Cursor cursor, Interval interval, long revision, @Nullable RangeCounts ranges) {
        this.ranges = interval.isSingleKey() ? null : ranges;
        this.cursor = cursor;
        this.interval = interval;
        this.revision = revision;
        this.end = interval.end();
    }

    /** Moves to the next key, or to the first one at the beginning. Returns false if there is none, which ends the scan. */
    public boolean next() {
        if (hasEnded) {
            return false;
        }
        byte[] previous = current;
        deletedKeys = 0;
        newerKeys = 0;
        boolean found = settle(started ? leave() : seekStart());
        started = true;
        hasEnded = !found || interval.isSingleKey();
        if (ranges != null && Math.max(deletedKeys, newerKeys) >= ranges.minKeysPerGap()) {
            ByteString start = previous == null ? interval.key() : Interval.keyAfter(VersionKey.userKey(previous));
            ranges.addGap(start, absentUpTo, deletedKeys, newerKeys, revision);
        }
        return found;
    }

    private boolean seekStart() {
        ByteString gapEnd = ranges == null ? null : ranges.endOfGap(interval.key(), revision);
        return cursor.seek(gapEnd == null ? interval.start(revision) : VersionKey.prefix(gapEnd), end);
    }

    /** The current key. */
    public ByteString userKey() {
        return VersionKey.userKey(standing());
    }

    /** The visible version of the current key, whose value may be {@linkplain StoredVersion#isSeparate separate}. */
    public StoredVersion version() {
        return new StoredVersion(standing(), cursor.value());
    }

    /** The visible version of the current key, with an empty value. */
    public StoredVersion versionWithoutValue() {
        return new StoredVersion(standing(), cursor.value(StoredVersion.HEADER_BYTES)).withoutValue();
    }

    private byte[] standing() {
        if (current == null) {
            throw new IllegalStateException("the scan is not on a key");
        }
        return current;
    }

    /** Moves the cursor past the current version. */
    private boolean leave() {
        if (jumpsOverOlder == 0 || current == null) {
            return cursor.next();
        }
        jumpsOverOlder--;
        return cursor.seek(VersionKey.afterAllVersions(current), end);
    }

    /** Moves the cursor past the current tombstone, and past the gap that it is in. */
    private boolean leaveDeleted() {
        if (ranges == null) {
            return leave();
        }
        deletedKeys++;
        ByteString key = userKey();
        ByteString gapEnd = ranges.endOfGap(key, revision);
        absentUpTo = gapEnd == null ? Interval.keyAfter(key) : gapEnd;
        return gapEnd == null ? leave() : cursor.seek(VersionKey.prefix(gapEnd), end);
    }

    /** The end of the gap around a key whose first version is too new, or null. Looks only now and then, because that costs a step. */
    private @Nullable ByteString gapAroundNewer(byte[] version) {
        if (ranges == null || ++newerKeys % ranges.minKeysPerGap() != 0) {
            return null;
        }
        ByteString key = VersionKey.userKey(version);
        ByteString gapEnd = ranges.endOfGap(key, revision);
        absentUpTo = gapEnd == null ? key : gapEnd;
        return gapEnd;
    }

    /** Moves the cursor past a version that is too new, after so many steps over others of its key. */
    private boolean leaveNewer(byte[] version, int steps) {
        ByteString gapEnd = steps == 0 ? gapAroundNewer(version) : null;
        if (gapEnd != null) {
            return cursor.seek(VersionKey.prefix(gapEnd), end);
        }
        if (jumpsOverNewer == 0 && steps < STEPS_BEFORE_SEEK) {
            return cursor.next();
        }
        jumpsOverNewer = jumpsOverNewer == 0 ? JUMPS_AT_ONCE : jumpsOverNewer - 1;
        return cursor.seek(VersionKey.newestUpTo(version, revision), end);
    }

    /** Moves from the cursor's position to the first visible version of another key. */
    private boolean settle(boolean onEntry) {
        boolean found = onEntry;
        byte[] newer = null;
        int steps = 0;
        while (found) {
            byte[] candidate = cursor.key();
            if (current != null && VersionKey.sameUserKey(candidate, current)) {
                if (++steps < STEPS_BEFORE_SEEK) {
                    found = cursor.next();
                } else {
                    jumpsOverOlder = JUMPS_AT_ONCE;
                    found = cursor.seek(VersionKey.afterAllVersions(current), end);
                }
            } else if (VersionKey.main(candidate) > revision) {
                steps = newer != null && VersionKey.sameUserKey(candidate, newer) ? steps + 1 : 0;
                newer = candidate;
                found = leaveNewer(candidate, steps);
            } else {
                current = candidate;
                if (!VersionKey.isTombstone(candidate)) {
                    return true;
                }
                steps = 0;
                found = !interval.isSingleKey() && leaveDeleted();
            }
        }
        return false;
    }
}
