package io.raftkv.server.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.CatalogRecords;
import io.raftkv.server.mvcc.Compaction;
import io.raftkv.server.mvcc.EtcdEvent;
import io.raftkv.server.mvcc.EtcdEvent.MalformedEventException;
import io.raftkv.server.mvcc.EventRecord;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.KeyScan;
import io.raftkv.server.mvcc.LeaseRecords;
import io.raftkv.server.mvcc.Revision;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.mvcc.StoredVersion;
import io.raftkv.server.mvcc.ValueMigration;
import io.raftkv.server.mvcc.VersionKey;
import io.raftkv.server.permissions.AuthState;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.HashSet;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Fills an empty store with the data of a backup: first the users, roles and leases, then the events in their order, then
 * {@link #finish}.
 * The result is the store of a server that has executed the same requests. For use by one thread.
 */
public final class RestoredStore implements AutoCloseable {
    private static final int WRITES_PER_BATCH = 1_000;
    private static final int BYTES_PER_BATCH = 4 << 20;

    private final OrderedStore store;
    private final long finishedCompaction;
    private final Set<Long> leases = new HashSet<>();
    private AuthState auth = AuthState.INITIAL;
    private boolean hasCatalog;
    private OptionalLong pendingBump = OptionalLong.empty();
    private int maxInlineBytes = Integer.MAX_VALUE;
    private StoreTransaction transaction;
    private int writes;
    private long bytes;
    private Revision last = Revision.firstOf(StoreState.EMPTY.revision());

    /**
     * Begins with an empty store.
     *
     * @param finishedCompaction the compacted revision up to which the backup contains no obsolete events, 0 for none
     */
    public RestoredStore(OrderedStore store, long finishedCompaction) {
        this.store = store;
        this.finishedCompaction = finishedCompaction;
        this.transaction = store.begin();
    }

    /** Like {@link MvccStore#separateValues}, for values of more than this size. Must be called before the first event. */
    public void separateValues(int bytes) {
        maxInlineBytes = bytes;
        ValueMigration.recordFinished(transaction);
    }

    /** Adds the users and roles. */
    public void add(AuthState users) {
        auth = users;
        AuthRecords.replace(transaction, AuthState.INITIAL, users);
    }

    /** Adds the catalog of keyspaces. */
    public void add(Catalog catalog) {
        hasCatalog = catalog.isUsed();
        CatalogRecords.replace(transaction, Catalog.EMPTY, catalog);
    }

    /** Adds a lease. Its time begins when the cluster has its first leader. */
    public void add(StoredLease lease) {
        leases.add(lease.id());
        LeaseRecords.put(transaction, lease);
        written(0);
    }

    /**
     * Adds an event.
     *
     * @param key its key in etcd's bucket {@code key}
     * @param value its value there
     */
    public void add(byte[] key, byte[] value) throws MalformedEventException {
        var revision = EtcdEvent.revision(key);
        if (revision.main() < last.main()) {
            throw new MalformedEventException("revision " + revision.main() + " follows " + last.main());
        }
        last = revision;
        put(revision, EtcdEvent.isDeletion(key), pair(revision, value));
    }

    private static KeyValue pair(Revision revision, byte[] value) throws MalformedEventException {
        try {
            var pair = KeyValue.parseFrom(value);
            if (pair.getCreateRevision() < 0
                    || (pair.getKey().isEmpty() && !pair.getValue().isEmpty())) {
                throw new MalformedEventException(
                        "revision " + revision.main() + " has no key, or a negative create revision");
            }
            return pair;
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedEventException("the value of revision " + revision.main() + " cannot be decoded");
        }
    }

    private void put(Revision revision, boolean isDeletion, KeyValue pair) {
        byte[] key = VersionKey.of(
                pair.getKey(),
                revision.main(),
                revision.sub(),
                isDeletion ? VersionKey.Kind.DELETE : VersionKey.Kind.PUT);
        byte[] stored = isDeletion
                ? StoredVersion.TOMBSTONE
                : StoredVersion.encode(pair.getCreateRevision(), pair.getVersion(), pair.getLease(), pair.getValue());
        var version = new StoredVersion(key, stored);
        if (revision.main() >= finishedCompaction || version.valueBytes() > maxInlineBytes) {
            EventRecord.write(transaction, version, maxInlineBytes);
        } else {
            transaction.put(Space.KEYS, key, stored);
        }
        written(key.length + stored.length);
    }

    /** The revision of the last event. */
    public long revision() {
        return last.main();
    }

    /** Raises the revision of the store. Like etcd, it then contains an event of no key, which no client sees. */
    public void raise(long revision) {
        addMark(revision, false);
    }

    /** Leaves raising the revision to the log; see {@link StoreState#pendingBump}. */
    public void raiseLater(long bump) {
        pendingBump = OptionalLong.of(bump);
    }

    private void addMark(long revision, boolean isDeletion) {
        last = Revision.firstOf(revision);
        put(last, isDeletion, KeyValue.getDefaultInstance());
    }

    /**
     * Completes the store and makes it durable.
     *
     * @param compactedRevision the lowest readable revision, 0 if all are readable
     * @param appliedIndex index of the log entry that the backup stands for
     */
    public void finish(long compactedRevision, long appliedIndex) {
        if (compactedRevision > last.main()) {
            // The last event was a deletion at the compacted revision, which some versions of etcd delete.
            addMark(compactedRevision, true);
        }
        commit();
        attachLeases();
        if (finishedCompaction > 0) {
            Compaction.recordFinished(transaction, finishedCompaction);
        }
        var state = new StoreState(
                        last.main(),
                        compactedRevision > 0 ? compactedRevision : StoreState.NEVER_COMPACTED,
                        appliedIndex,
                        (leases.isEmpty() ? StoreState.Format.KEYS : StoreState.Format.LEASES)
                                .atLeast(hasCatalog ? StoreState.Format.RESTORED_KEYSPACES : StoreState.Format.KEYS)
                                .atLeast(
                                        maxInlineBytes < Integer.MAX_VALUE
                                                ? StoreState.Format.SEPARATE_VALUES
                                                : StoreState.Format.KEYS))
                .withAuthChangedAt(auth.changedAt())
                .withPendingBump(pendingBump);
        transaction.put(Space.META, StoreState.KEY, state.encode());
        commit();
        store.flush();
    }

    /** Finds the keys of the leases: those whose newest version has one. */
    private void attachLeases() {
        if (leases.isEmpty()) {
            return;
        }
        try (var view = store.view();
                var keys = view.cursor(Space.KEYS)) {
            var scan = new KeyScan(keys, Interval.between(ByteString.EMPTY, Interval.NO_END), Long.MAX_VALUE);
            while (scan.next()) {
                long lease = scan.version().lease();
                if (lease != 0 && leases.contains(lease)) {
                    LeaseRecords.attach(transaction, lease, scan.userKey());
                    written(scan.userKey().size());
                }
            }
        }
    }

    private void written(int size) {
        writes++;
        bytes += size;
        if (writes >= WRITES_PER_BATCH || bytes >= BYTES_PER_BATCH) {
            commit();
        }
    }

    private void commit() {
        transaction.commit();
        transaction.close();
        transaction = store.begin();
        writes = 0;
        bytes = 0;
        if (store.spareBytes() < 0) {
            throw new StorageException.NoSpace(
                    "the disk is too full for the restored data. Free some space, or enlarge the disk");
        }
    }

    @Override
    public void close() {
        transaction.close();
    }
}
