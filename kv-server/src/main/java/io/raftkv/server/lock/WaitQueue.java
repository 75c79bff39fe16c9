package io.raftkv.server.lock;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortOrder;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortTarget;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest.FilterType;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.watch.Watches;
import java.util.concurrent.CompletableFuture;

/**
 * A queue of clients that want the same thing, such as a lock, in the order of their requests. Each client has a key
 * {@code name/lease}, with the lease id in hexadecimal. Thread-safe.
 *
 * @param store contains the keys
 * @param watches the watches of this member
 */
public record WaitQueue(ReplicatedStore store, Watches watches) {

    private static final ByteString SEPARATOR = ByteString.copyFromUtf8("/");

    /** The byte that follows the separator in the order of keys. */
    private static final ByteString AFTER_SEPARATOR = ByteString.copyFromUtf8("0");

    /**
     * Adds a client at the end of the line, or returns the place that it already has.
     *
     * @param lease an existing lease; when it ends, the client loses its place
     * @param value the value of the client's key, which is updated if the key exists
     */
    public CompletableFuture<QueueEntry> join(ByteString name, long lease, ByteString value) {
        var key = name.concat(SEPARATOR).concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
        var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
        var get =
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
        return store.txn(TxnRequest.newBuilder()
                        .addCompare(Compare.newBuilder()
                                .setKey(key)
                                .setTarget(Compare.CompareTarget.VALUE)
                                .setResult(Compare.CompareResult.EQUAL)
                                .setValue(value))
                        .addSuccess(get)
                        .addFailure(RequestOp.newBuilder().setRequestPut(put))
                        .addFailure(get)
                        .build())
                .thenApply(answer -> {
                    var found =
                            answer.getResponses(answer.getResponsesCount() - 1).getResponseRange();
                    return new QueueEntry(key, found.getKvs(0).getCreateRevision());
                });
    }

    /**
     * Waits until a client is first in the line.
     *
     * @return completes with a revision at which the client was first. Fails with {@link KvError#SESSION_EXPIRED} if
     *     the client's key was deleted, for example because its lease ended. Can be cancelled, in which case the client
     *     keeps its place
     */
    public CompletableFuture<Long> awaitTurn(ByteString name, QueueEntry place) {
        var turn = new CompletableFuture<Long>();
        awaitTurn(name, place, turn);
        return turn;
    }

    private void awaitTurn(ByteString name, QueueEntry place, CompletableFuture<Long> turn) {
        if (turn.isDone()) {
            return;
        }
        var unused = lookAhead(name, place).whenComplete((answer, failure) -> {
            if (failure != null) {
                turn.completeExceptionally(failure);
            } else if (!answer.getSucceeded()) {
                turn.completeExceptionally(new KvException(KvError.SESSION_EXPIRED));
            } else if (answer.getResponses(0).getResponseRange().getKvsCount() == 0) {
                turn.complete(answer.getHeader().getRevision());
            } else {
                var ahead = answer.getResponses(0).getResponseRange().getKvs(0);
                var deletion = Change.of(
                        WatchCreateRequest.newBuilder()
                                .setKey(ahead.getKey())
                                .setStartRevision(answer.getHeader().getRevision() + 1)
                                .addFilters(FilterType.NOPUT),
                        watches);
                var unusedEnd = turn.whenComplete((done, cancelled) -> deletion.cancel(false));
                var unusedNext = deletion.whenComplete((happened, refused) -> {
                    if (refused == null) {
                        awaitTurn(name, place, turn);
                    } else {
                        turn.completeExceptionally(refused);
                    }
                });
            }
        });
    }

    /** Finds the client directly ahead and, at the same revision, checks that this client still has its place. */
    private CompletableFuture<TxnResponse> lookAhead(ByteString name, QueueEntry place) {
        var ahead = everybody(name)
                .setMaxCreateRevision(place.created() - 1)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1)
                .setKeysOnly(true);
        return store.txn(TxnRequest.newBuilder()
                .addCompare(isHeld(place))
                .addSuccess(RequestOp.newBuilder().setRequestRange(ahead))
                .build());
    }

    /** Finds the first client. The response contains its key, or no key if the line is empty. */
    public CompletableFuture<RangeResponse> first(ByteString name) {
        return store.range(everybody(name)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.ASCEND)
                .setLimit(1)
                .build());
    }

    /** Gives up a place. Completes with the revision afterwards, even if the place was already lost. */
    public CompletableFuture<Long> leave(QueueEntry place) {
        return store.txn(TxnRequest.newBuilder()
                        .addCompare(isHeld(place))
                        .addSuccess(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setKey(place.key())))
                        .build())
                .thenApply(answer -> answer.getHeader().getRevision());
    }

    /** Changes the value of a client's key. Fails with {@link KvError#NOT_ELECTED} if the client has lost its place. */
    public CompletableFuture<Long> setValue(QueueEntry place, long lease, ByteString value) {
        var put = PutRequest.newBuilder().setKey(place.key()).setValue(value).setLease(lease);
        return store.txn(TxnRequest.newBuilder()
                        .addCompare(isHeld(place))
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                        .build())
                .thenCompose(answer -> answer.getSucceeded()
                        ? CompletableFuture.completedFuture(answer.getHeader().getRevision())
                        : CompletableFuture.failedFuture(new KvException(KvError.NOT_ELECTED)));
    }

    /** A request for the keys of all clients in the line. */
    public static RangeRequest.Builder everybody(ByteString name) {
        return RangeRequest.newBuilder().setKey(name.concat(SEPARATOR)).setRangeEnd(name.concat(AFTER_SEPARATOR));
    }

    private static Compare isHeld(QueueEntry place) {
        return Compare.newBuilder()
                .setKey(place.key())
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(place.created())
                .build();
    }
}
