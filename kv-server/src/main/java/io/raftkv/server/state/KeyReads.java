package io.raftkv.server.state;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.mvcc.EventRecord;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.Intervals;
import io.raftkv.server.mvcc.KeyCounter;
import io.raftkv.server.mvcc.KeyWeight;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.NewestVersion;
import io.raftkv.server.mvcc.PageCounts;
import io.raftkv.server.mvcc.RangeCounts;
import io.raftkv.server.mvcc.RangeReader;
import io.raftkv.server.mvcc.RangeReader.RangePart;
import io.raftkv.server.mvcc.RecentVersions;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.mvcc.ResponseSize;
import io.raftkv.server.mvcc.StoreState;
import io.raftkv.server.mvcc.StoredVersion;
import io.raftkv.server.mvcc.TxnRunner;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.store.OrderedStore;
import io.raftkv.server.store.Space;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a {@link MvccStore}, on any thread. Each read uses a single view for its entire response, including
 * the revision and the permissions; only {@link #rangeOfRecentKey} needs none.
 */
public final class KeyReads {
    private final MvccStore mvcc;
    private final OrderedStore store;
    private final RecentVersions recent;
    private final RangeCounts counts;
    private final PageCounts pageCounts = new PageCounts();

    KeyReads(MvccStore mvcc, OrderedStore store, RecentVersions recent, RangeCounts counts) {
        this.mvcc = mvcc;
        this.store = store;
        this.recent = recent;
        this.counts = counts;
    }

    /**
     * Answers a Range request from the committed state.
     *
     * @param caller needs permission to read the keys, in the state that is read
     * @param limit limits the memory; a response that does not fit is refused
     */
    public RangeResponse range(RangeRequest request, Caller caller, ResponseLimit limit) throws KvException {
        refuseIfCorrupt(caller);
        var known = rangeOfRecentKey(request, caller, limit);
        if (known != null) {
            return known;
        }
        return read(caller, limit, (access, reader, answer) -> {
            access.require(request);
            return reader.range(request, answer)
                    .setHeader(mvcc.header(reader.revision()))
                    .build();
        });
    }

    /**
     * Answers the first part of a Range request from the committed state.
     *
     * @param caller needs permission to read the keys, in the state that is read
     * @param enoughBytes the approximate size of the part; a single pair may be larger
     * @param limit limits the memory; a part that does not fit is refused
     */
    public RangePart rangePart(RangeRequest request, Caller caller, long enoughBytes, ResponseLimit limit)
            throws KvException {
        return read(caller, limit, (access, reader, answer) -> {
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
    private @Nullable RangeResponse rangeOfRecentKey(RangeRequest request, Caller caller, ResponseLimit limit)
            throws KvException {
        if (!request.getRangeEnd().isEmpty() || request.getRevision() > 0) {
            return null;
        }
        var now = mvcc.settled();
        var newest = recent.get(request.getKey());
        var permissions = mvcc.auth();
        if (now == null
                || newest == null
                || newest.written().main() > now.revision()
                || permissions.changedAt() != now.authChangedAt()) {
            return null;
        }
        new Access(permissions, caller).require(request);
        RangeReader.check(request, now.revision(), now.compactedRevision());
        StoredVersion version = null;
        if (newest.isAlive()) {
            version = withValue(newest, request.getKey());
            if (version == null) {
                return null;
            }
        }
        var answer = ResponseSize.in(limit);
        var response = RangeReader.ofSingleKey(version, request, answer);
        answer.requireComplete();
        return response.setHeader(mvcc.header(now.revision())).build();
    }

    /** Returns null if the version has been freed. */
    private @Nullable StoredVersion withValue(NewestVersion newest, ByteString userKey) {
        byte[] versionKey = newest.versionKey(userKey);
        byte[] stored = store.get(Space.KEYS, versionKey);
        var version = stored == null ? null : new StoredVersion(versionKey, stored);
        if (version == null || !version.isSeparate()) {
            return version;
        }
        byte[] record = store.get(Space.REVISIONS, newest.written().encode());
        return record == null ? null : EventRecord.version(record);
    }

    /** No key has more bytes. Does not block. */
    public int maxKeyBytes() {
        return counts.maxKeyBytes();
    }

    /** The {@link KeyWeight} of the keys in intervals that may overlap. Stops reading once it is above {@code enough}. */
    public long weigh(List<Interval> intervals, long enough) throws KvException {
        return read(Caller.MEMBER, ResponseLimit.UNLIMITED, (access, reader, answer) -> {
            var done = new Intervals();
            long weight = 0;
            for (Interval interval : intervals) {
                for (Interval part : done.missingOf(interval)) {
                    var keys = reader.scan(part, reader.revision());
                    while (weight <= enough && keys.next()) {
                        weight += KeyWeight.of(
                                keys.userKey(), keys.versionWithoutValue().lease() != 0);
                    }
                }
                done.add(interval);
            }
            return weight;
        });
    }

    /** The {@link KeyWeight} of writing the current values of these keys again. */
    public long weighValues(List<ByteString> userKeys) throws KvException {
        return read(Caller.MEMBER, ResponseLimit.UNLIMITED, (access, reader, answer) -> {
            long weight = 0;
            for (ByteString key : userKeys) {
                var found = reader.scan(new Interval(key, ByteString.EMPTY), reader.revision());
                weight += found.next() ? KeyWeight.ofWrite(found.version().valueBytes()) : 0;
            }
            return weight;
        });
    }

    /** See {@link OrderedStore#keyMemory}. */
    public OrderedStore.KeyMemory memory() {
        return store.keyMemory();
    }

    /** Whether reading these keys is certain to be quick. Does not block. */
    public boolean areFew(ByteString key, ByteString rangeEnd) {
        return rangeEnd.isEmpty() || counts.hasFewKeys(new Interval(key, rangeEnd));
    }

    /** The same for all keys that a read-only Txn may read. */
    public boolean areFew(TxnRequest txn) {
        return txn.getCompareList().stream().allMatch(compare -> areFew(compare.getKey(), compare.getRangeEnd()))
                && Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .allMatch(operation -> operation.hasRequestRange()
                                && areFew(
                                        operation.getRequestRange().getKey(),
                                        operation.getRequestRange().getRangeEnd()));
    }

    private void refuseIfCorrupt(Caller caller) throws KvException {
        if (mvcc.isCorrupt() && !caller.equals(Caller.MEMBER)) {
            throw new KvException(KvError.CORRUPT_MEMBER);
        }
    }

    private interface Reading<T> {
        T run(Access access, RangeReader reader, ResponseSize answer) throws KvException;
    }

    /** Reads keys and permissions from one view. Refuses a response that does not fit into {@code limit}. */
    private <T> T read(Caller caller, ResponseLimit limit, Reading<T> reading) throws KvException {
        refuseIfCorrupt(caller);
        var answer = ResponseSize.in(limit);
        var before = mvcc.settled();
        try (var view = store.view();
                var keys = view.cursor(Space.KEYS)) {
            // Unless a commit has begun meanwhile, the view has the state that is in memory.
            var now = before != null && before.equals(mvcc.settled()) ? before : StoreState.of(view);
            var counter = new KeyCounter(keys, now.revision(), counts, pageCounts);
            var reader = new RangeReader(view, keys, now.revision(), now.compactedRevision(), counter);
            T response = reading.run(mvcc.access(view, now, caller), reader, answer);
            answer.requireComplete();
            return response;
        }
    }

    /**
     * Answers a read-only Txn from the committed state; see {@link TxnRoute}.
     *
     * @param caller needs permission to read the keys of both branches, in the state that is read
     * @param limit limits the memory; a response that does not fit is refused
     */
    public TxnResponse readOnlyTxn(TxnRequest request, Caller caller, ResponseLimit limit) throws KvException {
        return read(caller, limit, (access, reader, answer) -> {
            access.require(request);
            var response = new TxnRunner(reader, answer).run(request);
            return response.setHeader(mvcc.header(reader.revision())).build();
        });
    }
}
