package io.raftkv.server.mvcc;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Cursor;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The values of {@link Space#REVISIONS}. Usually such a record is just the {@link VersionKey} that its event has written. If
 * the version has a {@linkplain StoredVersion#isSeparate separate value}, the record is {@code whole stored version | version
 * key | length of that key (4 bytes) | 02}, and stays as long as the version does. No version key ends in 02.
 */
public final class EventRecord {
    private static final byte WITH_VALUE = 2;
    private static final int TRAILER_BYTES = Integer.BYTES + 1;

    private EventRecord() {}

    /** Writes a version and its event. A value of more than {@code maxInlineBytes} is stored with the event. */
    public static void write(StoreTransaction transaction, StoredVersion version, int maxInlineBytes) {
        boolean isSeparate = version.valueBytes() > maxInlineBytes;
        transaction.put(Space.KEYS, version.key(), isSeparate ? version.encodeSeparate() : version.stored());
        transaction.put(Space.REVISIONS, version.written().encode(), isSeparate ? encode(version) : version.key());
    }

    private static byte[] encode(StoredVersion version) {
        byte[] key = version.key();
        int keyAt = version.storedBytes();
        byte[] record = Arrays.copyOf(version.stored(), keyAt + key.length + TRAILER_BYTES);
        System.arraycopy(key, 0, record, keyAt, key.length);
        BigEndian.putInt(record, keyAt + key.length, key.length);
        record[record.length - 1] = WITH_VALUE;
        return record;
    }

    /** The version in a record, or null if the record is only a version key. */
    public static @Nullable StoredVersion version(byte[] record) {
        if (record[record.length - 1] != WITH_VALUE) {
            return null;
        }
        int keyEnd = record.length - TRAILER_BYTES;
        int keyAt = keyEnd - BigEndian.getInt(record, keyEnd);
        return new StoredVersion(Arrays.copyOfRange(record, keyAt, keyEnd), record, keyAt);
    }

    /** The version in the record that a version with a separate value refers to. */
    static StoredVersion required(byte @Nullable [] record, Revision written) {
        var version = record == null ? null : version(record);
        if (version == null) {
            throw new DamagedStoreException(
                    "the store is damaged: a value of revision " + written.main() + " is missing");
        }
        return version;
    }

    /** Reads many versions with separate values, quickly if their revisions ascend. Not thread-safe. */
    public static final class Reader implements AutoCloseable {
        /** A cursor keeps all files that it began with on the disk, even if they have been merged since. A view does not. */
        private static final int READS_PER_CURSOR = 10_000;

        private final ReadView view;
        private Cursor events;
        private long reads;
        private boolean isOnEntry;

        public Reader(ReadView view) {
            this.view = view;
            this.events = view.scan(Space.REVISIONS);
        }

        /** The version that this event has written. */
        public StoredVersion read(Revision written) {
            if (++reads % READS_PER_CURSOR == 0) {
                renewCursor();
            }
            byte[] key = written.encode();
            isOnEntry = (isOnEntry && events.next() && Arrays.equals(events.key(), key))
                    || (events.seek(key, null) && Arrays.equals(events.key(), key));
            return required(isOnEntry ? events.value() : null, written);
        }

        /** The version of the next event that has a separate value, at first of the oldest one. Null ends the pass. */
        @Nullable
        StoredVersion next() {
            while (advance()) {
                var version = version(events.value());
                if (version != null) {
                    return version;
                }
            }
            return null;
        }

        private boolean advance() {
            isOnEntry = reads == 0 ? events.seekToFirst() : events.next();
            if (++reads % READS_PER_CURSOR == 0 && isOnEntry) {
                byte[] key = events.key();
                renewCursor();
                isOnEntry = events.seek(key, null);
            }
            return isOnEntry;
        }

        private void renewCursor() {
            events.close();
            events = view.scan(Space.REVISIONS);
            isOnEntry = false;
        }

        @Override
        public void close() {
            events.close();
        }
    }
}
