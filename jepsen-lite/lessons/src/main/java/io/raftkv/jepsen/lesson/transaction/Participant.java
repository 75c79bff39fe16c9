package io.raftkv.jepsen.lesson.transaction;

import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.concurrent.CompletableFuture;

/**
 * One side of a two-phase commit. By voting yes, it promises that it can commit. It must keep this promise, and the
 * account locked, until it knows the decision.
 */
public class Participant {

    private final Account account;
    private final long change;

    /** @param change what the transaction adds to the account */
    public Participant(Account account, long change) {
        this.account = account;
        this.change = change;
    }

    /** Phase one: the participant votes. */
    final boolean prepare(Client coordinator, String transaction) {
        return Client.untilKnown(() -> coordinator.ask(
                        account.server(),
                        "prepare " + transaction + ": " + account.owner() + " " + signed(),
                        store -> vote(store, transaction),
                        yes -> yes ? "yes" : "no"))
                .get();
    }

    private CompletableFuture<Boolean> vote(Store store, String transaction) {
        return store.txn(account.readBoth()).thenCompose(both -> {
            if (Account.promised(both).getKvsCount() > 0) {
                boolean isRepetition =
                        Etcd.value(Account.promised(both).getKvs(0)).equals(transaction);
                return CompletableFuture.completedFuture(isRepetition);
            }
            if (Account.balanceOf(both) + change < 0) {
                return CompletableFuture.completedFuture(false);
            }
            return promise(store, Etcd.put(account.promise(), transaction))
                    .thenCompose(promise -> store.txn(TxnRequest.newBuilder()
                            .addCompare(Etcd.modRevisionIs(account.promise(), 0))
                            .addCompare(account.isUnchanged(both))
                            .addSuccess(Etcd.op(promise))
                            .build()))
                    .thenApply(txn -> txn.getSucceeded());
        });
    }

    /** The write that stores the promise. It must last until the decision arrives. */
    protected CompletableFuture<PutRequest> promise(Store store, PutRequest promise) {
        return CompletableFuture.completedFuture(promise);
    }

    /** Phase two: the participant does what was decided. A repetition finds no promise and changes nothing. */
    final void finish(Client coordinator, String transaction, boolean commits) {
        var _ = Client.untilKnown(() -> coordinator.ask(
                account.server(),
                (commits ? "commit " : "abort ") + transaction,
                store -> store.txn(account.readBoth())
                        .thenCompose(both -> store.txn(end(transaction, Account.balanceOf(both), commits))),
                txn -> "done"));
    }

    private TxnRequest end(String transaction, long balance, boolean commits) {
        var end = TxnRequest.newBuilder()
                .addCompare(Etcd.valueIs(account.promise(), transaction))
                .addSuccess(Etcd.op(Etcd.delete(account.promise())));
        if (commits) {
            end.addSuccess(Etcd.op(Etcd.put(account.balance(), Long.toString(balance + change))));
        }
        return end.build();
    }

    private String signed() {
        return change > 0 ? "+" + change : String.valueOf(change);
    }
}
