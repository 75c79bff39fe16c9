package io.raftkv.server.kv;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.KeyWeight;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.ProcessLimits;
import java.util.List;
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

    /** With the limit for the memory of this machine or container. */
    public static LargeRequests on(Executor scans) {
        return new LargeRequests(scans, ProcessLimits.memoryBytes() / MEMORY_PER_DELETED_KEY);
    }

    /** The operations of both branches and of nested Txns. */
    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(operation ->
                        operation.hasRequestTxn() ? operations(operation.getRequestTxn()) : Stream.of(operation));
    }

    /** The deletions of more than one key that a request may execute. */
    static List<DeleteRangeRequest> rangeDeletions(InternalRequest request) {
        return Stream.concat(
                        Stream.of(request.getDeleteRange()),
                        operations(request.getTxn()).map(RequestOp::getRequestDeleteRange))
                .filter(deletion -> !deletion.getRangeEnd().isEmpty())
                .distinct()
                .toList();
    }

    /** Whether even a deletion of all keys is known to be within the limit. Does not block. */
    boolean allowsAny(MvccStore store) {
        return maxDeletedKeys == Long.MAX_VALUE
                || store.keyCount()
                        <= maxDeletedKeys / KeyWeight.of(store.keys().maxKeyBytes());
    }

    /** Whether a request may put a key with a lease that has reached the limit. The end of that lease could not be refused. */
    boolean usesFullLease(InternalRequest request, MvccStore store) {
        return isFull(request.getPut().getLease(), store)
                || (request.hasTxn()
                        && !allowsAny(store)
                        && operations(request.getTxn())
                                .anyMatch(operation ->
                                        isFull(operation.getRequestPut().getLease(), store)));
    }

    private boolean isFull(long lease, MvccStore store) {
        return lease != 0 && store.leases().weightOfKeys(lease) >= maxDeletedKeys;
    }

    /** Whether these deletions are within the limit, by what this member has applied. */
    boolean allows(List<DeleteRangeRequest> deletions, MvccStore store) throws KvException {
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
