package io.raftkv.server.mvcc;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The checksum of {@link KvHash}, over events in the order of their revisions. Versions come in the order of their keys, because
 * they are stored so. Those that have their value are hashed at once, and their checksums are sorted. Separate values are already
 * stored by revision, so only the few that are excluded need sorting. Not thread-safe.
 */
final class EventChecksum implements AutoCloseable {
    private static final byte[] BUCKET = "key".getBytes(StandardCharsets.US_ASCII);
    private static final int SORT_BYTES = 16 << 20;
    private static final int LENGTH_AT = Revision.ENCODED_BYTES;
    private static final int CRC_AT = LENGTH_AT + Long.BYTES;

    private final ReadView view;

    /** {@code revision | length | checksum} of an included version, or only the revision of an excluded separate value. */
    private final ExternalSort records;

    private long separateValues;

    EventChecksum(OrderedStore store, ReadView view) {
        this.view = view;
        this.records = new ExternalSort(store, SORT_BYTES);
    }

    void include(StoredVersion version) throws KvException {
        if (version.isSeparate()) {
            separateValues++;
            return;
        }
        byte[] key = EtcdEvent.key(version.key());
        byte[] value = EtcdEvent.value(version);
        var crc = new CRC32C();
        crc.update(key);
        crc.update(value);
        byte[] record = Arrays.copyOf(version.written().encode(), CRC_AT + Integer.BYTES);
        BigEndian.putLong(record, LENGTH_AT, (long) key.length + value.length);
        BigEndian.putInt(record, CRC_AT, (int) crc.getValue());
        records.add(record);
    }

    void exclude(StoredVersion version) throws KvException {
        if (version.isSeparate()) {
            records.add(version.written().encode());
        }
    }

    /**
     * The result, after each version up to this revision has been included or excluded.
     *
     * @throws DamagedStoreException if a separate value is missing, or has no version
     */
    int upTo(long revision) {
        var all = new Crc32cParts();
        all.add(BUCKET);
        var sorted = records.read();
        byte[] record = sorted.next();
        long found = 0;
        try (var values = new EventRecord.Reader(view)) {
            var value = separateValues == 0 ? null : values.next();
            for (; value != null && value.modRevision() <= revision; value = values.next()) {
                byte[] written = value.written().encode();
                for (; record != null && Arrays.compareUnsigned(record, written) < 0; record = sorted.next()) {
                    addIfIncluded(record, all);
                }
                if (!Arrays.equals(record, written)) {
                    all.add(EtcdEvent.key(value.key()));
                    all.add(EtcdEvent.value(value));
                    found++;
                }
            }
        }
        if (found != separateValues) {
            throw new DamagedStoreException("the store is damaged: " + separateValues
                    + " versions refer to a separate value, but there are " + found + " such values");
        }
        for (; record != null; record = sorted.next()) {
            addIfIncluded(record, all);
        }
        return all.value();
    }

    private static void addIfIncluded(byte[] record, Crc32cParts all) {
        if (record.length > LENGTH_AT) {
            all.add(BigEndian.getInt(record, CRC_AT), BigEndian.getLong(record, LENGTH_AT));
        }
    }

    @Override
    public void close() {
        records.close();
    }
}
