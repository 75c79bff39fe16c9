package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;

/**
 * A hash for checking whether two members, or a member and an etcd, hold the same data. It is the hash that etcd
 * computes: CRC-32C over {@code key} and then the {@linkplain EtcdEvent events} in their order.
 *
 * @param hash the hash
 * @param compactedRevision the lowest revision included
 * @param revision the highest revision included
 */
public record KvHash(int hash, long compactedRevision, long revision) {
    /** Includes the event without a user key that a restored store may have. */
    private static final Interval EVERYTHING = new Interval(ByteString.EMPTY, ByteString.copyFrom(new byte[1]));

    /**
     * Hashes all events from the compacted revision to the asked one, 0 for the current one, and, like etcd, those
     * older events that a read at that revision finds.
     *
     * @throws KvException if the revision cannot be read, or the disk has too little space to sort the checksums
     */
    public static KvHash of(OrderedStore store, ReadView view, long asked) throws KvException {
        var state = StoreState.of(view);
        long compactedRevision = state.compactedRevision();
        RangeReader.checkRevision(asked, state.revision(), compactedRevision);
        long revision = asked <= 0 ? state.revision() : asked;
        boolean isEmpty = hasNoKeys(view, revision);
        var retention = new KeptVersions(compactedRevision);
        try (var events = new EventChecksum(store, view);
                var keys = view.scan(Space.KEYS)) {
            byte[] before = null;
            for (boolean found = keys.seekToFirst(); found; found = keys.next()) {
                byte[] key = keys.key();
                long main = VersionKey.main(key);
                if (main <= revision) {
                    // If a read at the revision finds nothing, etcd includes everything that the compaction has kept.
                    boolean counts =
                            isEmpty ? retention.keeps(key) : before == null || !VersionKey.sameUserKey(key, before);
                    before = key;
                    var version = new StoredVersion(key, keys.value());
                    if (main > compactedRevision || (counts && !VersionKey.isTombstone(key))) {
                        events.include(version);
                    } else {
                        events.exclude(version);
                    }
                }
            }
            return new KvHash(events.upTo(revision), compactedRevision, revision);
        }
    }

    private static boolean hasNoKeys(ReadView view, long revision) {
        try (var keys = view.scan(Space.KEYS)) {
            return !new KeyScan(keys, EVERYTHING, revision).next();
        }
    }
}
