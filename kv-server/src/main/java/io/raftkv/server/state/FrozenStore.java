package io.raftkv.server.state;

import io.raftkv.server.mvcc.EtcdEvent;
import io.raftkv.server.mvcc.EventRecord;
import io.raftkv.server.mvcc.ExternalSort;
import io.raftkv.server.mvcc.KeptVersions;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.LeaseRecords;
import io.raftkv.server.mvcc.Revision;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.mvcc.StoredVersion;
import io.raftkv.server.mvcc.VersionKey;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * The state of a store at one time, in the order in which etcd stores it: by revisions. For use by one thread. Writes
 * continue meanwhile, but this keeps old data from being freed, so close it soon.
 */
public final class FrozenStore implements AutoCloseable {
    private static final int SORT_BYTES = 16 << 20;
    private static final int SIZE_AT = Revision.ENCODED_BYTES;
    private static final int KEY_AT = SIZE_AT + Integer.BYTES;

    /** Receives events in the order of their revisions. */
    @FunctionalInterface
    public interface EventReader {
        /**
         * Called for each event.
         *
         * @param key the key of the event in etcd's bucket {@code key}
         * @param valueBytes the size of the value
         * @param value reads the value from the store; works only during this call
         */
        void event(byte[] key, int valueBytes, Supplier<byte[]> value) throws IOException;
    }

    private final ReadView view;

    /** For each event: its revision, the size of its value, and its key in {@link Space#KEYS} unless the value is separate. */
    private final ExternalSort events;

    private int largestValueBytes;

    /** Reads all keys, to sort the events. */
    FrozenStore(OrderedStore store) throws KvException {
        this.view = store.view();
        this.events = new ExternalSort(store, SORT_BYTES);
        try {
            sortEvents();
        } catch (KvException | RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    private void sortEvents() throws KvException {
        var retention = new KeptVersions(state().compactedRevision());
        try (var keys = view.scan(Space.KEYS)) {
            for (boolean found = keys.seekToFirst(); found; found = keys.next()) {
                byte[] key = keys.key();
                if (retention.keeps(key)) {
                    var version = new StoredVersion(key, keys.value());
                    var event = new byte[KEY_AT + (version.isSeparate() ? 0 : key.length)];
                    BigEndian.putLong(event, 0, VersionKey.main(key));
                    BigEndian.putInt(event, Long.BYTES, VersionKey.sub(key));
                    int valueBytes = EtcdEvent.valueBytes(version);
                    largestValueBytes = Math.max(largestValueBytes, valueBytes);
                    BigEndian.putInt(event, SIZE_AT, valueBytes);
                    System.arraycopy(key, 0, event, KEY_AT, event.length - KEY_AT);
                    events.add(event);
                }
            }
        }
    }

    /** The revision, the compacted revision and the applied index. */
    public StoreState state() {
        return StoreState.of(view);
    }

    /** The users and roles. */
    public AuthState auth() {
        return AuthRecords.read(view);
    }

    /** All leases, in the order of their ids as unsigned numbers. */
    public List<StoredLease> leases() {
        return LeaseRecords.all(view);
    }

    /** The size of the largest value that {@link #forEachEvent} will read. */
    public int largestValueBytes() {
        return largestValueBytes;
    }

    /** Passes all events that remain after compaction to {@code reader}. Can be called several times. */
    public void forEachEvent(EventReader reader) throws IOException {
        var sorted = events.read();
        try (var values = new EventRecord.Reader(view)) {
            for (byte[] event = sorted.next(); event != null; event = sorted.next()) {
                int size = BigEndian.getInt(event, SIZE_AT);
                if (event.length == KEY_AT) {
                    var written = Revision.decode(event);
                    reader.event(
                            EtcdEvent.key(written, /* isDeletion= */ false),
                            size,
                            () -> EtcdEvent.value(values.read(written)));
                } else {
                    byte[] key = Arrays.copyOfRange(event, KEY_AT, event.length);
                    reader.event(EtcdEvent.key(key), size, () -> value(key));
                }
            }
        }
    }

    private byte[] value(byte[] key) {
        byte[] stored = view.get(Space.KEYS, key);
        if (stored == null) {
            throw new DamagedStoreException("the store is damaged: it does not find a version that it has just listed");
        }
        return EtcdEvent.value(new StoredVersion(key, stored));
    }

    @Override
    public void close() {
        try (view) {
            events.close();
        }
    }
}
