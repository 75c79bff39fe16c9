package io.raftkv.server.state;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.CatalogRecords;
import io.raftkv.server.mvcc.BatchLeases;
import io.raftkv.server.mvcc.Compaction;
import io.raftkv.server.mvcc.EventHistory;
import io.raftkv.server.mvcc.KeyCounter;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.mvcc.LeaseListener;
import io.raftkv.server.mvcc.LeaseRecords;
import io.raftkv.server.mvcc.PageCounts;
import io.raftkv.server.mvcc.RangeReader;
import io.raftkv.server.mvcc.RangeReader.RangePart;
import io.raftkv.server.mvcc.RecentEvents;
import io.raftkv.server.mvcc.RecentVersions;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.ResponseSize;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.mvcc.StoredVersion;
import io.raftkv.server.mvcc.TxnRunner;
import io.raftkv.server.proto.MemberAttributes;
import io.raftkv.server.rights.Access;
import io.raftkv.server.rights.AuthState;
import io.raftkv.server.rights.Caller;
import io.raftkv.server.store.DamagedStoreException;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.ReadView;
import io.raftkv.server.store.Space;
import io.raftkv.server.store.StoreTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The multi-version store, which implements the semantics of etcd's KV service on an {@link OrderedStore}.
 *
 * <p>One thread writes, through {@link #newBatch()}. Any thread can read at any time. Each read uses a single view for
 * its entire response, including the revision; reads of a single key can work without a view, see {@code
 * rangeOfRecentKey}. The caller that opened the ordered store must close it, after the {@link #compaction()}.
 */
public final class MvccStore {

    /** The estimated memory of a key in a list, in addition to its bytes. */
    private static final long KEY_OVERHEAD_BYTES = 60;

    /** The estimated memory of a lease in a list. */
    private static final long LEASE_BYTES = 150;

    private final OrderedStore store;
    private final StoreLimits limits;
    private final Compaction compaction;
    private final RecentVersions recent;
    private final RecentEvents recentEvents;
    private final PageCounts pageCounts = new PageCounts();
    private volatile StoreState state;

    /** The same as {@code state}, but null while it changes. During that time only a view shows a consistent state. */
    private volatile @Nullable StoreState settled;

    /**
     * The users and roles. They change before the other data of a batch becomes visible, so they are at least as new as
     * any data that was read before.
     */
    private volatile AuthState auth;

    private volatile Runnable listener = () -> {};
    private final List<Runnable> writeListeners = new CopyOnWriteArrayList<>();
    private volatile Runnable retirementListener = () -> {};
    private volatile LongFunction<ResponseHeader> headers =
            revision -> ResponseHeader.newBuilder().setRevision(revision).build();
    private volatile int leaseCount;
    private volatile ActiveAlarms alarms;
    private volatile Catalog catalog;
    private final List<Runnable> catalogListeners = new CopyOnWriteArrayList<>();

    /**
     * Held while leases change and the listener is notified. Otherwise, a listener that is being registered could be
     * notified of the end of a lease first, and then receive that lease as an existing one.
     */
    private final Object leaseNews = new Object();

    private LeaseListener leaseListener = LeaseListener.NONE;

    /**
     * Opens the multi-version store in an ordered store, which may be empty.
     *
     * @throws DamagedStoreException if the newest event and the recorded revision do not match
     */
    public MvccStore(OrderedStore store) {
        this(store, StoreLimits.DEFAULTS);
    }

    /** Like {@link #MvccStore(OrderedStore)}, with limits for its memory. */
    public MvccStore(OrderedStore store, StoreLimits limits) {
        this.store = store;
        this.limits = limits;
        this.recent = new RecentVersions(limits.recentVersionsBytes());
        this.recentEvents = new RecentEvents(limits.recentEventsBytes());
        try (var view = store.view()) {
            this.state = StoreState.of(view);
            this.settled = state;
            this.auth = AuthRecords.read(view);
            state.checkNewestEvent(view);
            this.compaction = new Compaction(store, view, limits.recordsPerStep());
            this.leaseCount = LeaseRecords.all(view).size();
            this.alarms = ActiveAlarms.of(view);
            this.catalog = CatalogRecords.read(view);
        }
    }

    /** The revision, compacted revision and applied index, all from the same time. */
    public StoreState state() {
        return state;
    }

    /** The applied index after a crash at this time. */
    public long durableIndex() {
        return StoreState.decode(store.getDurable(Space.META, StoreState.KEY)).appliedIndex();
    }

    /** Makes everything applied so far durable, and returns when it is. */
    public void flush() {
        store.flush();
    }

    /** A snapshot for another member, with at least one applied entry; see {@link OrderedStore#snapshot}. */
    public Snapshot snapshot(long id) {
        return store.snapshot(id, frozen -> StoreState.of(frozen).appliedIndex());
    }

    /** Receives a snapshot of another member, without changing the current data; see {@link OrderedStore#receive}. */
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        return store.receive(manifest);
    }

    /**
     * Replaces all data atomically with the completely received snapshot. Reads in progress finish on the old state,
     * later ones see the new one. Called only by the applier.
     *
     * @param lastIncludedIndex the last log entry in the snapshot, which becomes the applied index
     * @throws DamagedStoreException if there is no such snapshot, or its content is wrong
     */
    public void install(long lastIncludedIndex) {
        Invariants.check(
                lastIncludedIndex >= state.appliedIndex(),
                () -> "a snapshot up to entry " + lastIncludedIndex + " would undo applied entries, " + state);
        compaction.restartAfter(() -> {
            settled = null;
            recent.clear();
            recentEvents.clear();
            store.install(lastIncludedIndex, received -> {
                state.checkReceived(received, lastIncludedIndex);
                auth = AuthRecords.read(received);
            });
            try (var view = store.view()) {
                state = StoreState.of(view);
                alarms = ActiveAlarms.of(view);
                publish(CatalogRecords.read(view));
            }
            settled = state;
        });
        synchronized (leaseNews) {
            var all = leases();
            leaseCount = all.size();
            leaseListener.replaced(all);
        }
        announceRetirement();
        listener.run();
        writeListeners.forEach(Runnable::run);
    }

    /** Starts a batch of writes. Close it before starting the next one. Called only by the applier. */
    public ApplyBatch newBatch() {
        return new ApplyBatch(
                this, store.begin(), recent, recentEvents.newBatch(), leaseCount, limits.recordsPerStep());
    }

    /**
     * Reads the events from revision {@code from} on. Close the result soon, because it keeps old data from being
     * freed.
     */
    public EventHistory history(long from, EventHistory.Wanted wanted) {
        int maxEvents = Math.min(wanted.maxEvents(), limits.recordsPerStep());
        return EventHistory.read(
                store, recentEvents, from, new EventHistory.Wanted(maxEvents, wanted.maxBytes(), wanted.isWanted()));
    }

    /** Like {@link #history(long, History.Wanted)}, for all events, however large a revision is. */
    public EventHistory history(long from, int maxEvents) {
        return history(from, new EventHistory.Wanted(maxEvents, Long.MAX_VALUE, event -> true));
    }

    /** Sets whether the latest events are kept in memory for {@link #history}; at first they are. */
    public void keepRecentEvents(boolean wanted) {
        recentEvents.keep(wanted);
    }

    /**
     * Sets the listener that the applier calls after each change of {@link #state()}. Replaces the previous listener.
     */
    public void onChange(Runnable listener) {
        this.listener = listener;
    }

    /** Adds a listener like that of {@link #onChange}, which the watches use, for a check of the store's size. It must not block. */
    public void onWrite(Runnable added) {
        writeListeners.add(added);
    }

    /** Sets the listener that the applier calls when {@link #retiredMembers()} may have changed. */
    public void onRetirement(Runnable listener) {
        retirementListener = listener;
    }

    void announceRetirement() {
        retirementListener.run();
    }

    /** The catalog of keyspaces, as far as this member has applied the log. After a crash it may be an earlier one. */
    public Catalog catalog() {
        return catalog;
    }

    /** Adds a listener that the applier calls after each change of {@link #catalog()}. It must not block. */
    public void onCatalogChange(Runnable added) {
        catalogListeners.add(added);
    }

    void publish(Catalog next) {
        if (!next.equals(catalog)) {
            catalog = next;
            catalogListeners.forEach(Runnable::run);
        }
    }

    /** Sets how the header of a response is made from its revision. By default, it contains only the revision. */
    public void respondWith(LongFunction<ResponseHeader> newHeaders) {
        headers = newHeaders;
    }

    /** The header of a response at this revision. */
    public ResponseHeader header(long revision) {
        return headers.apply(revision);
    }

    /** The header of a response at the current revision. */
    public ResponseHeader header() {
        return header(state.revision());
    }

    /** The current users and roles. */
    public AuthState auth() {
        return auth;
    }

    /** What a caller may do according to the users and roles in a view. */
    private Access access(ReadView view, StoreState now, Caller caller) {
        var current = auth;
        return new Access(
                current.changedAt() == now.authChangedAt() ? current : AuthRecords.read(view),
                caller,
                (lease, from) -> LeaseRecords.firstKey(view, lease, from));
    }

    /** Answers a Range request from the committed state. */
    public RangeResponse range(RangeRequest request) throws KvException {
        return range(request, Caller.MEMBER, ResponseLimit.UNLIMITED);
    }

    /**
     * Like {@link #range(RangeRequest)}.
     *
     * @param caller needs the right to read the keys, in the state that is read
     * @param room limits the memory; a response that does not fit is refused
     */
    public RangeResponse range(RangeRequest request, Caller caller, ResponseLimit room) throws KvException {
        var known = rangeOfRecentKey(request, caller, room);
        if (known != null) {
            return known;
        }
        return read(caller, room, (access, reader, answer) -> {
            access.require(request);
            return reader.range(request, answer)
                    .setHeader(header(reader.revision()))
                    .build();
        });
    }

    /**
     * Answers the first part of a Range request from the committed state.
     *
     * @param caller needs the right to read the keys, in the state that is read
     * @param enoughBytes the approximate size of the part; a single pair may be larger
     * @param room limits the memory; a part that does not fit is refused
     */
    public RangePart rangePart(RangeRequest request, Caller caller, long enoughBytes, ResponseLimit room)
            throws KvException {
        return read(caller, room, (access, reader, answer) -> {
            access.require(request);
            return reader.part(request, enoughBytes, answer);
        });
    }

    /**
     * Answers a Range request for the current value of one key without a search, if the key's newest version is known
     * and committed. Otherwise returns null.
     *
     * <p>The order is important. The state is read first. If the newest version, read afterwards, is not newer than
     * this state, then there is no version in between. Versions never change, so the value can be read later. It may be
     * gone if a newer version and a compaction have come meanwhile; the search then finds the new version. While the
     * state changes there is no answer, because a search may already have shown the next revision to a client, and this
     * client must not see the old one again.
     */
    private @Nullable RangeResponse rangeOfRecentKey(RangeRequest request, Caller caller, ResponseLimit room)
            throws KvException {
        if (!request.getRangeEnd().isEmpty() || request.getRevision() > 0) {
            return null;
        }
        var now = settled;
        var newest = recent.get(request.getKey());
        var rights = auth;
        if (now == null
                || newest == null
                || newest.written().main() > now.revision()
                || rights.changedAt() != now.authChangedAt()) {
            return null;
        }
        new Access(rights, caller).require(request);
        RangeReader.check(request, now.revision(), now.compactedRevision());
        StoredVersion version = null;
        if (newest.isAlive()) {
            byte[] versionKey = newest.versionKey(request.getKey());
            byte[] stored = store.get(Space.KEYS, versionKey);
            if (stored == null) {
                return null;
            }
            version = new StoredVersion(versionKey, stored);
        }
        var answer = ResponseSize.in(room);
        var response = RangeReader.ofSingleKey(version, request, answer);
        answer.requireComplete();
        return response.setHeader(header(now.revision())).build();
    }

    private interface Reading<T> {
        T run(Access access, RangeReader reader, ResponseSize answer) throws KvException;
    }

    /** Reads keys and rights from one view. Refuses a response that does not fit into {@code room}. */
    private <T> T read(Caller caller, ResponseLimit room, Reading<T> reading) throws KvException {
        var answer = ResponseSize.in(room);
        try (var view = store.view();
                var keys = view.cursor(Space.KEYS)) {
            var now = StoreState.of(view);
            var counter = new KeyCounter(view, keys, now.compactedRevision(), pageCounts);
            var reader = new RangeReader(keys, now.revision(), now.compactedRevision(), counter);
            T response = reading.run(access(view, now, caller), reader, answer);
            answer.requireComplete();
            return response;
        }
    }

    /**
     * Answers a read-only Txn from the committed state; see {@link TxnRoute}.
     *
     * @param caller needs the right to read the keys of both branches, in the state that is read
     * @param room limits the memory; a response that does not fit is refused
     */
    public TxnResponse readOnlyTxn(TxnRequest request, Caller caller, ResponseLimit room) throws KvException {
        return read(caller, room, (access, reader, answer) -> {
            access.require(request);
            var response = new TxnRunner(reader, answer).run(request);
            return response.setHeader(header(reader.revision())).build();
        });
    }

    /**
     * All leases.
     *
     * @param caller needs the right to read the keys of all leases, as in etcd
     * @param room limits the memory; a longer list is refused
     */
    public List<StoredLease> leases(Caller caller, ResponseLimit room) throws KvException {
        var answer = ResponseSize.in(room);
        answer.add(leaseCount * LEASE_BYTES);
        answer.requireComplete();
        try (var view = store.view()) {
            var all = LeaseRecords.all(view);
            var access = access(view, StoreState.of(view), caller);
            access.requireUser();
            for (StoredLease lease : all) {
                access.requireReadOfLease(lease.id());
            }
            return all;
        }
    }

    /** Refuses a caller who may not write all keys of a lease, and so must not decide how long they exist. */
    public void requireWriteOfLease(long lease, Caller caller) throws KvException {
        try (var view = store.view()) {
            access(view, StoreState.of(view), caller).requireWriteOfLease(lease);
        }
    }

    public List<StoredLease> leases() {
        try (var view = store.view()) {
            return LeaseRecords.all(view);
        }
    }

    /** The lease with this id, or null. */
    public @Nullable StoredLease lease(long id) {
        try (var view = store.view()) {
            return LeaseRecords.get(view, id);
        }
    }

    /**
     * The keys that are attached to a lease, in order. Empty if the lease does not exist.
     *
     * @param caller needs the right to read all of them
     * @param room limits the memory; a longer list is refused
     */
    public List<ByteString> keysOf(long lease, Caller caller, ResponseLimit room) throws KvException {
        var answer = ResponseSize.in(room);
        var keys = new ArrayList<ByteString>();
        try (var view = store.view()) {
            access(view, StoreState.of(view), caller).requireReadOfLease(lease);
            LeaseRecords.forEachKey(
                    view, lease, ByteString.EMPTY, key -> answer.add(KEY_OVERHEAD_BYTES + key.size()) && keys.add(key));
        }
        answer.requireComplete();
        return keys;
    }

    /** Sets the listener for leases. It receives all existing leases immediately, and every change from then on. */
    public void listenToLeases(LeaseListener newListener) {
        synchronized (leaseNews) {
            leaseListener = newListener;
            newListener.replaced(leases());
        }
    }

    /** The active alarms of the cluster, as far as this member has applied the log. */
    public ActiveAlarms alarms() {
        return alarms;
    }

    /** The attributes of all members that have announced any. */
    public List<MemberAttributes> memberAttributes() {
        try (var view = store.view()) {
            return MemberRecords.all(view);
        }
    }

    /** The ids of members whose removal was requested. */
    public SortedSet<Long> retiredMembers() {
        try (var view = store.view()) {
            return MemberRecords.retired(view);
        }
    }

    /**
     * A hash of all data that is readable from the compacted revision to the given one. It is equal on all members with
     * the same compacted revision, no matter how much obsolete data each has already freed, and equal to that of an etcd
     * with the same data. Reads the entire store.
     *
     * @param revision the revision, 0 for the current one
     */
    public KvHash hash(long revision) throws KvException {
        try (var view = store.view();
                var keys = view.cursor(Space.KEYS)) {
            return KvHash.of(store, keys, revision, StoreState.of(view));
        }
    }

    /**
     * Freezes the current state, for a backup. Reads the entire store.
     *
     * @throws KvException if the disk has too little space to sort the events
     */
    public FrozenStore freeze() throws KvException {
        return new FrozenStore(store);
    }

    /** A copy of the data, which is deleted when it is closed; null if the disk has too little space. */
    public @Nullable OrderedStore temporaryCopy() {
        OrderedStore copy = store.temporaryStore(store.sizeInBytes());
        if (copy != null) {
            try {
                store.copyTo(copy);
            } catch (RuntimeException e) {
                copy.close();
                throw e;
            }
        }
        return copy;
    }

    /** Frees the versions that a compaction has made unreadable. */
    public Compaction compaction() {
        return compaction;
    }

    /** The size of the store on disk, in bytes. */
    public long sizeInBytes() {
        return store.sizeInBytes();
    }

    /** An estimate of the part of {@link #sizeInBytes()} that is in use. */
    public long liveSizeInBytes() {
        return store.liveSizeInBytes();
    }

    /** Makes the writes of a batch and the resulting state visible. */
    void commit(
            StoreTransaction transaction,
            RecentEvents.Batch events,
            BatchLeases leases,
            ActiveAlarms nextAlarms,
            StoreState next,
            AuthState nextAuth) {
        settled = null;
        auth = nextAuth;
        synchronized (leaseNews) {
            transaction.commit();
            leaseCount = leases.count();
            leases.tell(leaseListener);
        }
        recentEvents.add(events);
        alarms = nextAlarms;
        state = next;
        settled = next;
        compaction.compactTo(next.compactedRevision());
        listener.run();
        writeListeners.forEach(Runnable::run);
    }
}
