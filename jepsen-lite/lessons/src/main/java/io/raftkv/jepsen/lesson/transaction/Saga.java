package io.raftkv.jepsen.lesson.transaction;

import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.util.concurrent.CompletableFuture;

/**
 * A transfer as a saga: a transaction in each store, and a third one that compensates for the first if the second is
 * refused. Each step leaves a mark in its store together with the change. So an interrupted saga can simply run again from
 * the beginning, because steps that were done are not repeated.
 */
public final class Saga {

    private final Client client;

    /** @param client sends the requests */
    public Saga(Client client) {
        this.client = client;
    }

    /** Moves money. Returns whether it has arrived; if not, the sender has it back. */
    public boolean transfer(String name, Account from, Account to, long amount) {
        if (!step(name + "/take", from, -amount)) {
            return false;
        }
        if (step(name + "/give", to, amount)) {
            return true;
        }
        step(name + "/give-back", from, amount);
        return false;
    }

    /** Returns false if the store has refused the step. */
    private boolean step(String mark, Account account, long change) {
        return Client.untilKnown(() -> client.ask(
                        account.server(),
                        mark + ": " + (change > 0 ? "+" : "") + change,
                        store -> once(store, mark, account, change),
                        done -> done))
                .isAnswered();
    }

    private static CompletableFuture<String> once(Store store, String mark, Account account, long change) {
        return store.txn(account.readBoth()).thenCompose(both -> {
            if (both.getResponses(0).getResponseRange().getKvsCount() == 0) {
                throw new NotDoneException("there is no such account");
            }
            var balance = Long.toString(Account.balanceOf(both) + change);
            var request = TxnRequest.newBuilder()
                    .addCompare(Etcd.modRevisionIs(mark, 0))
                    .addCompare(account.isUnchanged(both))
                    .addSuccess(Etcd.op(Etcd.put(mark, "done")))
                    .addSuccess(Etcd.op(Etcd.put(account.balance(), balance)))
                    .addFailure(Etcd.op(Etcd.get(mark)))
                    .build();
            return store.txn(request).thenCompose(txn -> {
                if (txn.getSucceeded()) {
                    return CompletableFuture.completedFuture("done");
                }
                boolean isRepetition = txn.getResponses(0).getResponseRange().getKvsCount() > 0;
                return isRepetition
                        ? CompletableFuture.completedFuture("was done before")
                        : once(store, mark, account, change); // another client has changed the balance
            });
        });
    }
}
