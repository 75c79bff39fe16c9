package io.raftkv.server.mvcc;

import io.raftkv.server.store.Space;
import org.jspecify.annotations.Nullable;

/**
 * Defines which versions a compaction to a revision keeps: all events of that revision and later ones, and for each key
 * the newest version before it. That older version is not kept if it is a deletion, or if the key has an event at that
 * very revision.
 *
 * <p>All events of the compacted revision are kept, even deletions, because a watch may start there and would otherwise
 * miss them (known bug watch-lost-at-compaction).
 */
public final class KeptVersions {
    private final long compactedRevision;
    private byte @Nullable [] decided;

    /**
     * For one pass over {@link Space#KEYS} in order, which contains all versions of a key or those up to some revision.
     */
    public KeptVersions(long compactedRevision) {
        this.compactedRevision = compactedRevision;
    }

    /** Whether to keep the next version of the pass. */
    public boolean keeps(byte[] versionKey) {
        long main = VersionKey.main(versionKey);
        if (main > compactedRevision) {
            return true;
        }
        boolean newest = decided == null || !VersionKey.sameUserKey(versionKey, decided);
        decided = versionKey;
        return main == compactedRevision || (newest && !VersionKey.isTombstone(versionKey));
    }
}
