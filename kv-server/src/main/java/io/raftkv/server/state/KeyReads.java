package io.raftkv.server.state;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.mvcc.KeyCounter;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.PageCounts;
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
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of a {@link MvccStore}, on any thread. Each read uses a single view for its entire response, including
 * the revision and the permissions; only {@link #rangeOfRecentKey} needs none.
 */
public final class KeyReads {
    private final MvccStore mvcc;
    private final OrderedStore store;
    private final RecentVersions recent;
    private final PageCounts pageCounts = new PageCounts();

    KeyReads(MvccStore mvcc, OrderedStore store, RecentVersions recent) {
        this.mvcc = mvcc;
        this.store = store;
        this.recent = recent;
    }

    /**
     * Answers a Range request from the committed state.
     *
     * @param caller needs permission to read the keys, in the state that is read
     * @param limit limits the memory; a response that does not fit is refused
     */
    public RangeResponse range(RangeRequest request, Caller caller, ResponseLimit limit) throws KvException {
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
            byte[] versionKey = newest.versionKey(request.getKey());
            byte[] stored = store.get(Space.KEYS, versionKey);
            if (stored == null) {
                return null;
            }
            version = new StoredVersion(versionKey, stored);
        }
        var answer = ResponseSize.in(limit);
        var response = RangeReader.ofSingleKey(version, request, answer);
        answer.requireComplete();
        return response.setHeader(mvcc.header(now.revision())).build();
    }

    private interface Reading<T> {
        T run(Access access, RangeReader reader, ResponseSize answer) throws KvException;
    }

    /** Reads keys and permissions from one view. Refuses a response that does not fit into {@code limit}. */
    private <T> T read(Caller caller, ResponseLimit limit, Reading<T> reading) throws KvException {
        var answer = ResponseSize.in(limit);
        try (var view = store.view();
                var keys = view.cursor(Space.KEYS)) {
            var now = StoreState.of(view);
            var counter = new KeyCounter(view, keys, now.compactedRevision(), pageCounts);
            var reader = new RangeReader(keys, now.revision(), now.compactedRevision(), counter);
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
