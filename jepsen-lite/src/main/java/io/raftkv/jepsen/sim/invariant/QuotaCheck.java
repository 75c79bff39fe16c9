package io.raftkv.jepsen.sim.invariant;

import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest.AlarmAction;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.mvcc.KvError;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Fills a server that is close to its quota. It may exceed the quota by one write, like an etcd. Then it must refuse
 * writes and raise its alarm, and must still delete. For a time without faults and without other clients.
 *
 * @param store of a server whose quota is {@link #FREE_BYTES} above its size
 * @param member the id of that server
 * @param key is written and deleted; nobody else may use it
 */
public record QuotaCheck(Store store, long member, String key, RandomGenerator random) {
    public static final int FREE_BYTES = 2_500;

    private static final int VALUE_BYTES = 1_000;

    /** Fails with the reason. One failure proves nothing, because compactions and the operator work meanwhile. */
    public CompletableFuture<?> begin() {
        var alarm = AlarmRequest.newBuilder().setMemberID(member).setAlarm(AlarmType.NOSPACE);
        return fill(0).thenCompose(refused -> store.deleteRange(Etcd.delete(key)))
                .thenCompose(deleted ->
                        store.alarm(alarm.setAction(AlarmAction.DEACTIVATE).build()))
                .thenAccept(cleared -> {
                    if (cleared.getAlarmsCount() == 0) {
                        throw new IllegalStateException("a write was refused at the quota, but no alarm was raised");
                    }
                });
    }

    private CompletableFuture<?> fill(int written) {
        if (written > FREE_BYTES + VALUE_BYTES) {
            throw new IllegalStateException(
                    written + " bytes were written, although the quota left space for " + FREE_BYTES);
        }
        return write().handle((done, failure) -> {
                    // If the first write is refused, an earlier alarm may still be active.
                    if (failure != null
                            && (written == 0 || !KvError.NO_SPACE.text().equals(reasonOf(failure)))) {
                        throw new IllegalStateException("put below the quota: " + reasonOf(failure), failure);
                    }
                    return failure == null;
                })
                .thenCompose(
                        isWritten -> isWritten ? fill(written + VALUE_BYTES) : CompletableFuture.completedFuture(null));
    }

    private static String reasonOf(Throwable failure) {
        return String.valueOf(RaftNode.causeOf(failure).getMessage());
    }

    private CompletableFuture<?> write() {
        PutRequest put = Etcd.put(key, "v".repeat(VALUE_BYTES));
        var inFailure =
                TxnRequest.newBuilder().addCompare(Etcd.valueIs(key, "other")).addFailure(Etcd.op(put));
        return switch (random.nextInt(3)) {
            case 0 -> store.put(put);
            case 1 -> store.txn(inFailure.build());
            default ->
                store.txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(inFailure))
                        .build());
        };
    }
}
