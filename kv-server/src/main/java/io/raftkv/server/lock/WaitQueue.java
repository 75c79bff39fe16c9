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
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * A queue of clients that want the same thing, such as a lock, in the order of their requests. Each client has a key
 * {@code name/lease}, with the lease id in hexadecimal. Thread-safe.
 *
 * <p>Calls with the same lease share that key, and the clean-up after a failed call can arrive at any later time. So
 * each call writes the key, which is its {@link Claim}. A clean-up deletes the key only if that write is still the last
 * one and no call had won before it. A call wins only while its own write is the last one.
 *
 * @param store contains the keys
 * @param watches the watches of this member
 */
public record WaitQueue(ReplicatedStore store, Watches watches) {

    private static final ByteString SEPARATOR = ByteString.copyFromUtf8("/");

    /** The byte that follows the separator in the order of keys. */
    private static final ByteString AFTER_SEPARATOR = ByteString.copyFromUtf8("0");

    /**
     * A call's write of the client's key.
     *
     * @param revision the revision of the write
     * @param mayBeWon whether another call may have got its turn with this key before the write
     */
    record Claim(QueueEntry place, long revision, boolean mayBeWon) {}

    /**
     * Adds a client at the end of the line, or claims the place that it already has.
     *
     * @param lease an existing lease; when it ends, the client loses its place
     * @param value the value of the client's key, which is updated if the key exists
     * @param call if this is done when the key turns out to exist, the key is left alone and the result fails, because
     *     the key may belong to the client's retry
     */
    CompletableFuture<Claim> join(ByteString name, long lease, ByteString value, Future<?> call) {
        var key = name.concat(SEPARATOR).concat(ByteString.copyFromUtf8(Long.toHexString(lease)));
        var put = PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease);
        var absent = new QueueEntry(key, 0);
        return store.txn(putIfHeld(absent, put).addFailure(get(key)).build()).thenCompose(answer -> {
            if (answer.getSucceeded()) {
                long created = answer.getHeader().getRevision();
                return CompletableFuture.completedFuture(new Claim(new QueueEntry(key, created), created, false));
            }
            if (call.isDone()) {
                return CompletableFuture.failedFuture(new CancellationException());
            }
            var found = answer.getResponses(0).getResponseRange();
            var place = new QueueEntry(key, found.getKvs(0).getCreateRevision());
            return store.txn(putIfHeld(place, put)
                            .addSuccess(getAhead(name, place))
                            .build())
                    .thenCompose(claimed -> claimed.getSucceeded()
                            ? CompletableFuture.completedFuture(new Claim(
                                    place,
                                    claimed.getHeader().getRevision(),
                                    claimed.getResponses(1).getResponseRange().getKvsCount() == 0))
                            : join(name, lease, value, call));
        });
    }

    /**
     * Waits until a client is first in the line, and no call can {@link #withdraw} it any more.
     *
     * @return completes with a revision at which the client was first. Fails with {@link KvError#SESSION_EXPIRED} if
     *     the client's key was deleted, for example because its lease ended. Can be cancelled, in which case the client
     *     keeps its place
     */
    CompletableFuture<Long> awaitTurn(ByteString name, Claim claim) {
        var turn = new CompletableFuture<Long>();
        awaitTurn(name, claim, turn);
        return turn;
    }

    private void awaitTurn(ByteString name, Claim claim, CompletableFuture<Long> turn) {
        if (turn.isDone()) {
            return;
        }
        var _ = lookAhead(name, claim).whenComplete((answer, failure) -> {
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
                var _ = turn.whenComplete((done, cancelled) -> deletion.cancel(false));
                var _ = deletion.whenComplete((happened, refused) -> {
                    if (refused == null) {
                        awaitTurn(name, claim, turn);
                    } else {
                        turn.completeExceptionally(refused);
                    }
                });
            }
        });
    }

    /**
     * Finds the client directly ahead and, at the same revision, checks that this client still has its place. If the
     * client is first, but another call has claimed its key meanwhile, writes the key to void that claim.
     */
    private CompletableFuture<TxnResponse> lookAhead(ByteString name, Claim claim) {
        var place = claim.place();
        var ahead = getAhead(name, place);
        var look = TxnRequest.newBuilder().addCompare(isHeld(place)).addSuccess(ahead);
        return store.txn(look.clone().addSuccess(get(place.key())).build()).thenCompose(seen -> {
            if (!seen.getSucceeded()
                    || seen.getResponses(0).getResponseRange().getKvsCount() > 0
                    || seen.getResponses(1).getResponseRange().getKvs(0).getModRevision() == claim.revision()) {
                return CompletableFuture.completedFuture(seen);
            }
            var unchanged = PutRequest.newBuilder()
                    .setKey(place.key())
                    .setIgnoreValue(true)
                    .setIgnoreLease(true);
            return store.txn(look.addSuccess(RequestOp.newBuilder().setRequestPut(unchanged))
                    .build());
        });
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
        return deleteIf(isHeld(place));
    }

    /** Gives up the place of a call that has failed, unless another call may have won it or has claimed it since. */
    void withdraw(Claim claim) {
        if (!claim.mayBeWon()) {
            var _ = deleteIf(Compare.newBuilder()
                    .setKey(claim.place().key())
                    .setTarget(Compare.CompareTarget.MOD)
                    .setResult(Compare.CompareResult.EQUAL)
                    .setModRevision(claim.revision())
                    .build());
        }
    }

    private CompletableFuture<Long> deleteIf(Compare condition) {
        var delete = DeleteRangeRequest.newBuilder().setKey(condition.getKey());
        return store.txn(TxnRequest.newBuilder()
                        .addCompare(condition)
                        .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
                        .build())
                .thenApply(answer -> answer.getHeader().getRevision());
    }

    /** Changes the value of a client's key. Fails with {@link KvError#NOT_ELECTED} if the client has lost its place. */
    public CompletableFuture<Long> setValue(QueueEntry place, long lease, ByteString value) {
        var put = PutRequest.newBuilder().setKey(place.key()).setValue(value).setLease(lease);
        return store.txn(putIfHeld(place, put).build())
                .thenCompose(answer -> answer.getSucceeded()
                        ? CompletableFuture.completedFuture(answer.getHeader().getRevision())
                        : CompletableFuture.failedFuture(new KvException(KvError.NOT_ELECTED)));
    }

    /** A request for the keys of all clients in the line. */
    public static RangeRequest.Builder everybody(ByteString name) {
        return RangeRequest.newBuilder().setKey(name.concat(SEPARATOR)).setRangeEnd(name.concat(AFTER_SEPARATOR));
    }

    private static RequestOp get(ByteString key) {
        return RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true))
                .build();
    }

    private static RequestOp getAhead(ByteString name, QueueEntry place) {
        var ahead = everybody(name)
                .setMaxCreateRevision(place.created() - 1)
                .setSortTarget(SortTarget.CREATE)
                .setSortOrder(SortOrder.DESCEND)
                .setLimit(1)
                .setKeysOnly(true);
        return RequestOp.newBuilder().setRequestRange(ahead).build();
    }

    private static TxnRequest.Builder putIfHeld(QueueEntry place, PutRequest.Builder put) {
        return TxnRequest.newBuilder()
                .addCompare(isHeld(place))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put));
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
