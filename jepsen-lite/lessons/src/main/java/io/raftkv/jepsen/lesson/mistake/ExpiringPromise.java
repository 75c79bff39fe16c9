package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.jepsen.lesson.transaction.Account;
import io.raftkv.jepsen.lesson.transaction.Participant;
import io.raftkv.jepsen.workload.Store;
import java.util.concurrent.CompletableFuture;

/** A participant that is never locked for long, which is a bug. */
public final class ExpiringPromise extends Participant {

    private static final long SECONDS = 2;

    /** @param change what the transaction adds to the account */
    public ExpiringPromise(Account account, long change) {
        super(account, change);
    }

    @Override
    protected CompletableFuture<PutRequest> promise(Store store, PutRequest promise) {
        var request = LeaseGrantRequest.newBuilder().setTTL(SECONDS);
        return store.grantLease(request.build()).thenApply(lease -> {
            var expiring = promise.toBuilder();
            expiring.setLease(lease.getID()); // the mistake
            return expiring.build();
        });
    }
}
