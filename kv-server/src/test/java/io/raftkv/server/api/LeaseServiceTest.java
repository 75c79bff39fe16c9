package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.server.lock.SimulatedLocks;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LeaseServiceTest {
    private static final long TTL = 60;

    private final SimulatedLocks cluster = new SimulatedLocks();
    private final AtomicLong revision = new AtomicLong(3);
    private final LeaseService service =
            new LeaseService(cluster.waiting().leases(), () -> new ResponseHeaders(1, 1, () -> 1).at(revision.get()));

    @Test
    void renewalNamesNoRevisionThatTheLeaseMayNotHaveReached() {
        long lease = cluster.grant(TTL);
        var call = new TestCall<LeaseKeepAliveResponse>();
        service.leaseKeepAlive(call)
                .onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        revision.incrementAndGet(); // as if the lease were revoked directly after its renewal, before the response
        cluster.settle();

        assertThat(call.responses()).singleElement().satisfies(renewed -> {
            assertThat(renewed.getTTL()).isEqualTo(TTL);
            assertThat(renewed.getHeader().getRevision()).isEqualTo(3);
        });
    }
}
