package io.raftkv.jepsen.lesson.transaction;

import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import java.util.concurrent.CompletableFuture;

/**
 * An account in a store. During a two-phase commit, the store also holds the promise of its participant, and no client
 * can use the account.
 *
 * @param server of the store that holds the account
 * @param owner names the account
 */
public record Account(Server server, String owner) {

    /** The key of the balance. */
    String balance() {
        return owner + "/balance";
    }

    /** The key of the promise that a participant of two-phase commit has made. */
    String promise() {
        return owner + "/promise";
    }

    /** Sets the balance without a transaction. */
    public void open(Client client, long amount) {
        client.ask(server, "open", store -> store.put(Etcd.put(balance(), Long.toString(amount))), put -> "done");
    }

    /** Reads the balance. Refused while a promise means that the balance may change. */
    public Reply<Long> read(Client client) {
        return client.ask(
                server, "balance of " + owner, store -> balanceIfFree(store), balance -> owner + " has " + balance);
    }

    private CompletableFuture<Long> balanceIfFree(Store store) {
        return store.txn(readBoth()).thenApply(both -> {
            if (promised(both).getKvsCount() > 0) {
                throw new NotDoneException(
                        "locked by " + Etcd.value(promised(both).getKvs(0)));
            }
            return balanceOf(both);
        });
    }

    /** Reads the balance and the promise together. */
    TxnRequest readBoth() {
        return TxnRequest.newBuilder()
                .addSuccess(Etcd.op(Etcd.get(balance())))
                .addSuccess(Etcd.op(Etcd.get(promise())))
                .build();
    }

    static long balanceOf(TxnResponse both) {
        return Client.number(both.getResponses(0).getResponseRange());
    }

    /** Whether the balance is still the same as in an earlier answer. */
    Compare isUnchanged(TxnResponse both) {
        var balance = both.getResponses(0).getResponseRange();
        return Etcd.modRevisionIs(
                balance(), balance.getKvsCount() == 0 ? 0 : balance.getKvs(0).getModRevision());
    }

    static RangeResponse promised(TxnResponse both) {
        return both.getResponses(1).getResponseRange();
    }
}
