package io.raftkv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A final read is repeated until it succeeds, so an earlier try must not stand in its way. */
class FinalReadsTest {

    @Test
    void eachTryOfTheLastLockAsksForAnotherLease() {
        var leases = new ArrayList<Long>();
        var silent = (Store) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Store.class}, (store, method, arguments) -> {
                    leases.add(((LeaseGrantRequest) arguments[0]).getID());
                    return new CompletableFuture<>();
                });
        Attempt last = new LockWorkload().finalReads().getFirst();

        assertThat(last.action().apply(silent)).isNotDone();
        assertThat(last.action().apply(silent)).isNotDone();

        assertThat(leases).hasSize(2).doesNotHaveDuplicates();
    }
}
