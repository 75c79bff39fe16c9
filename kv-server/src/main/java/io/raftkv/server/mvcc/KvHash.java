package io.raftkv.server.mvcc;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/**
 * A hash for checking whether two members, or a member and an etcd, hold the same data. It is the hash that etcd
 * computes: CRC-32C over {@code key} and then the {@linkplain EtcdEvent events} in their order.
 *
 * @param hash the hash
 * @param compactedRevision the lowest revision included
 * @param revision the highest revision included
 */
public record KvHash(int hash, long compactedRevision, long revision) {
    private static final byte[] BUCKET = "key".getBytes(StandardCharsets.US_ASCII);

    private static final int SORT_BYTES = 16 << 20;
    private static final int LENGTH_AT = Revision.ENCODED_BYTES;
    private static final int CRC_AT = LENGTH_AT + Long.BYTES;

    /**
     * Hashes all events from the compacted revision to the asked one, 0 for the current one, and, like etcd, those
     * older events that a read at that revision finds. Reads the versions in the order of their keys, which is much
     * faster, and then arranges their checksums in the order of the revisions. Separate values are read in that order.
     *
     * @throws KvException if the revision cannot be read, or the disk has too little space to sort the checksums
     */
    public static KvHash of(OrderedStore store, ReadView view, long asked) throws KvException {
        var state = StoreState.of(view);
        long compactedRevision = state.compactedRevision();
        RangeReader.checkRevision(asked, state.revision(), compactedRevision);
        long revision = asked <= 0 ? state.revision() : asked;
        try (var checksums = new ExternalSort(store, SORT_BYTES);
                var keys = view.scan(Space.KEYS);
                var values = new EventRecord.Reader(view)) {
            boolean isEmpty = true;
            byte[] before = null;
            for (boolean found = keys.seekToFirst(); found; found = keys.next()) {
                byte[] key = keys.key();
                long main = VersionKey.main(key);
                if (main <= revision) {
                    boolean isVisible =
                            !VersionKey.isTombstone(key) && (before == null || !VersionKey.sameUserKey(key, before));
                    before = key;
                    isEmpty &= !isVisible;
                    if (main > compactedRevision || isVisible) {
                        checksums.add(checksum(new StoredVersion(key, keys.value())));
                    }
                }
            }
            if (isEmpty) {
                addOld(checksums, keys, compactedRevision);
            }
            return new KvHash(hash(checksums.read(), values), compactedRevision, revision);
        }
    }

    /** If a read at the revision finds nothing, etcd includes everything that the compaction has kept. */
    private static void addOld(ExternalSort checksums, Cursor keys, long compactedRevision) throws KvException {
        var retention = new KeptVersions(compactedRevision);
        for (boolean found = keys.seekToFirst(); found; found = keys.next()) {
            byte[] key = keys.key();
            if (VersionKey.main(key) <= compactedRevision && retention.keeps(key) && !VersionKey.isTombstone(key)) {
                checksums.add(checksum(new StoredVersion(key, keys.value())));
            }
        }
    }

    /** {@code revision | length | checksum}, or only the revision if the value is separate. */
    private static byte[] checksum(StoredVersion version) {
        if (version.isSeparate()) {
            return version.written().encode();
        }
        byte[] key = EtcdEvent.key(version.key());
        byte[] value = EtcdEvent.value(version);
        var crc = new CRC32C();
        crc.update(key);
        crc.update(value);
        var checksum = new byte[CRC_AT + Integer.BYTES];
        BigEndian.putLong(checksum, 0, VersionKey.main(version.key()));
        BigEndian.putInt(checksum, Long.BYTES, VersionKey.sub(version.key()));
        BigEndian.putLong(checksum, LENGTH_AT, (long) key.length + value.length);
        BigEndian.putInt(checksum, CRC_AT, (int) crc.getValue());
        return checksum;
    }

    private static int hash(ExternalSort.Records checksums, EventRecord.Reader values) {
        var crc = new CRC32C();
        crc.update(BUCKET);
        var all = new Crc32cParts();
        all.add((int) crc.getValue(), BUCKET.length);
        for (byte[] next = checksums.next(); next != null; next = checksums.next()) {
            byte[] part = next.length == LENGTH_AT ? checksum(values.read(Revision.decode(next))) : next;
            all.add(BigEndian.getInt(part, CRC_AT), BigEndian.getLong(part, LENGTH_AT));
        }
        return all.value();
    }
}
