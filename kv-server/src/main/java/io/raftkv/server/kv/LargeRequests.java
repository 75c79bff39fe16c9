package io.raftkv.server.kv;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.KeyWeight;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.ProcessLimits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Keeps requests for many keys from harming the others.
 *
 * @param scans runs the reads that may be long, so that they leave the threads for short ones free
 * @param maxDeletedKeys by one request or the end of one lease, as a {@link KeyWeight}. A deletion is atomic, so every member has
 *     all its tombstones in memory at once
 */
public record LargeRequests(Executor scans, long maxDeletedKeys) {
    /** Deleting a key of 40 bytes takes about a quarter of this. */
    private static final int MEMORY_PER_DELETED_KEY = 2 << 10;

    /** A put with {@code ignore_value} writes the old value again. So much of it needs the memory of one deleted key. */
    private static final int COPIED_BYTES_PER_KEY = 64;

    /** Longer keys take a noticeable share of their size in memory for as long as they are stored. */
    private static final int HUGE_KEY_BYTES = 16 << 10;

    /** That share may be a 64th of the memory, because a merge holds it many times, and deleting the keys adds to it. */
    private static final int RESIDENT_BYTES_PER_KEY = MEMORY_PER_DELETED_KEY / 64;

    /** Measuring the share copies it to the heap. */
    private static final long MAX_RESIDENT_BYTES = 64L << 20;

    /** With the limit for the memory of this machine or container. */
    public static LargeRequests on(Executor scans) {
        return new LargeRequests(scans, ProcessLimits.memoryBytes() / MEMORY_PER_DELETED_KEY);
    }

    /** Whether a write is known to be within the limits without {@link #refusal}. Does not block. */
    boolean allowsUnread(InternalRequest request, MvccStore store) {
        return putsWithFullLease(request, store).isEmpty()
                && !putsHugeKey(request)
                && (request.hasPut()
                        || (rangeDeletions(request, store).isEmpty()
                                && copiedKeys(request).isEmpty()));
    }

    /** Why a write would need too much memory, by what this member has applied. Reads the store. */
    Optional<KvError> refusal(InternalRequest request, MvccStore store) throws KvException {
        if (!areAttached(putsWithFullLease(request, store), store)) {
            return Optional.of(KvError.LEASE_TOO_LARGE);
        }
        long resident = putsHugeKey(request) ? store.keys().residentKeyBytes() : 0;
        if (resident > MAX_RESIDENT_BYTES || resident / RESIDENT_BYTES_PER_KEY > maxDeletedKeys) {
            return Optional.of(KvError.TOO_MANY_HUGE_KEYS);
        }
        if (store.keys().valueBytes(copiedKeys(request)) / COPIED_BYTES_PER_KEY > maxDeletedKeys) {
            return Optional.of(KvError.COPY_TOO_LARGE);
        }
        return allows(rangeDeletions(request, store), store)
                ? Optional.empty()
                : Optional.of(KvError.DELETION_TOO_LARGE);
    }

    private static boolean putsHugeKey(InternalRequest request) {
        return request.hasTxn()
                ? operations(request.getTxn())
                        .anyMatch(
                                operation -> operation.getRequestPut().getKey().size() > HUGE_KEY_BYTES)
                : request.getPut().getKey().size() > HUGE_KEY_BYTES;
    }

    /** The keys whose values a Txn may write again, if there are several. A single value is no larger than a request. */
    private static List<ByteString> copiedKeys(InternalRequest request) {
        var keys = operations(request.getTxn())
                .map(RequestOp::getRequestPut)
                .filter(PutRequest::getIgnoreValue)
                .map(PutRequest::getKey)
                .toList();
        return keys.size() > 1 ? keys : List.of();
    }

    /** The operations of both branches and of nested Txns. */
    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(operation ->
                        operation.hasRequestTxn() ? operations(operation.getRequestTxn()) : Stream.of(operation));
    }

    /** The deletions of more than one key that a request may execute, unless the store is too small for them to matter. */
    private List<DeleteRangeRequest> rangeDeletions(InternalRequest request, MvccStore store) {
        if (allowsAny(store)) {
            return List.of();
        }
        return Stream.concat(
                        Stream.of(request.getDeleteRange()),
                        operations(request.getTxn()).map(RequestOp::getRequestDeleteRange))
                .filter(deletion -> !deletion.getRangeEnd().isEmpty())
                .distinct()
                .toList();
    }

    /** Whether even a deletion of all keys is known to be within the limit. Does not block. */
    private boolean allowsAny(MvccStore store) {
        return maxDeletedKeys == Long.MAX_VALUE
                || store.keyCount()
                        <= maxDeletedKeys / KeyWeight.of(store.keys().maxKeyBytes());
    }

    /** The puts of a request, in either branch, whose lease has reached the limit. The end of a lease cannot be refused. Does not block. */
    private List<PutRequest> putsWithFullLease(InternalRequest request, MvccStore store) {
        if (request.hasTxn() && !allowsAny(store)) {
            return operations(request.getTxn())
                    .map(RequestOp::getRequestPut)
                    .filter(put -> isFull(put.getLease(), store))
                    .toList();
        }
        return isFull(request.getPut().getLease(), store) ? List.of(request.getPut()) : List.of();
    }

    /** Whether the key of each put already has the lease of that put. */
    private static boolean areAttached(List<PutRequest> puts, MvccStore store) throws KvException {
        for (PutRequest put : puts) {
            var found =
                    store.range(RangeRequest.newBuilder().setKey(put.getKey()).build());
            if (found.getKvsCount() == 0 || found.getKvs(0).getLease() != put.getLease()) {
                return false;
            }
        }
        return true;
    }

    private boolean isFull(long lease, MvccStore store) {
        return lease != 0 && store.leases().weightOfKeys(lease) >= maxDeletedKeys;
    }

    /** Whether these deletions are within the limit, by what this member has applied. */
    private boolean allows(List<DeleteRangeRequest> deletions, MvccStore store) throws KvException {
        long keys = 0;
        for (var deletion : deletions) {
            var count = RangeRequest.newBuilder()
                    .setKey(deletion.getKey())
                    .setRangeEnd(deletion.getRangeEnd())
                    .setCountOnly(true);
            keys += KeyWeight.of(store.keys().maxKeyBytes()) == 1
                    ? store.range(count.build()).getCount()
                    : store.keys()
                            .weigh(new Interval(deletion.getKey(), deletion.getRangeEnd()), maxDeletedKeys - keys);
            if (keys > maxDeletedKeys) {
                return false;
            }
        }
        return true;
    }
}
