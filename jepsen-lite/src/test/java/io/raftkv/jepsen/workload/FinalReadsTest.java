package io.raftkv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Map;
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

    @Test
    void lastLockThatIsNotFreeNamesItsHolderAndTheLease() {
        var holder = KeyValue.newBuilder()
                .setKey(Etcd.bytes("lock/7"))
                .setCreateRevision(5)
                .setLease(7);
        Map<String, CompletableFuture<?>> answers = Map.of(
                "grantLease", CompletableFuture.completedFuture(null),
                "lock", CompletableFuture.failedFuture(new UnknownOutcomeException("cancelled")),
                "range",
                        CompletableFuture.completedFuture(
                                RangeResponse.newBuilder().addKvs(holder).build()),
                "timeToLive", CompletableFuture.completedFuture(LeaseTimeToLiveResponse.getDefaultInstance()));
        var stuck = (Store) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Store.class},
                (store, method, arguments) -> answers.get(method.getName()));

        assertThat(new LockWorkload()
                        .finalReads()
                        .getFirst()
                        .action()
                        .apply(stuck)
                        .exceptionNow())
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessage(
                        "the lock is held by the key lock/7 since revision 5; its lease 7 has a TTL of 2 s and was never renewed, but has not ended");
    }
}
