package io.raftkv.server.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.mvcc.StoredLease;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.RenewLeases;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EarlyRenewalsTest {
    @Test
    void renewalIsAnsweredOnceItsOwnEntryIsCommitted() {
        var member = new SimulatedMember();
        var lagging = new SimulatedMember();
        var grant = InternalRequest.newBuilder()
                .setGrantLease(LeaseGrantRequest.newBuilder().setID(7).setTTL(60));
        commit(member, grant);
        commit(lagging, grant);
        var timers = new ArrayDeque<CompletableFuture<Void>>();
        var early = new EarlyRenewals(member.node(), member.replicated(), lagging.store(), time -> {
            timers.add(new CompletableFuture<>());
            return timers.getLast();
        });
        var own = RenewLeases.newBuilder().addIds(7).setNonce(1).build();
        var renewed = new ArrayList<StoredLease>();
        early.lookFor(Caller.MEMBER, own, new CompletableFuture<>(), renewed::addAll);

        commit(
                member,
                InternalRequest.newBuilder().setRenewLeases(own.toBuilder().setNonce(2)));
        timers.remove().complete(null);
        member.letPass(Duration.ofSeconds(1));
        assertThat(renewed).isEmpty();

        commit(member, InternalRequest.newBuilder().setRenewLeases(own));
        timers.remove().complete(null);
        member.letPass(Duration.ofSeconds(1));
        assertThat(renewed).extracting(StoredLease::id).containsExactly(7L);
    }

    private static void commit(SimulatedMember member, InternalRequest.Builder request) {
        member.await(member.node().propose(request.build().toByteString().asReadOnlyByteBuffer()));
    }
}
