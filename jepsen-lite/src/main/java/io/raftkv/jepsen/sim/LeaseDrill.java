package io.raftkv.jepsen.sim;

import io.grpc.MethodDescriptor;
import io.raftkv.client.KvClient;
import io.raftkv.client.Lease;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.jepsen.sim.ClientDrill.Script;
import io.raftkv.jepsen.workload.Etcd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** The part of a {@link ClientDrill} in which a {@link Lease} must be renewed, and must know in time when it is lost. */
record LeaseDrill(ClientDrill drill) {
    private static final int CLIENTS = 12;
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(100);
    private static final Fate LATE = Fate.delayedBy(Duration.ofMillis(400));

    void begin() {
        var methods =
                Set.<MethodDescriptor<?, ?>>of(LeaseGrpc.getLeaseGrantMethod(), LeaseGrpc.getLeaseKeepAliveMethod());
        var fates = List.of(Fate.GOOD, LATE, LATE, Fate.REFUSED, Fate.resetAfterResponses(0));
        for (int number = 0; number < CLIENTS; number++) {
            Script script = drill.script(3, fates, List.of(Fate.GOOD, LATE, Fate.REFUSED, Fate.REFUSED));
            var lastSent = new AtomicLong();
            KvClient client = drill.client(script, methods, fate -> {
                if (!fate.equals(Fate.REFUSED)) {
                    lastSent.set(drill.simulation().now());
                }
            });
            var unused = client.leaseAsync(TTL).thenAccept(lease -> hold(lease, script, lastSent));
        }
    }

    private void hold(Lease lease, Script script, AtomicLong lastSent) {
        String name = "a lease of " + TTL.toSeconds() + " s (connections: " + script + ")";
        CompletableFuture<Void> lost = lease.lost();
        var revocations = new ArrayList<CompletableFuture<?>>();
        if (drill.random().nextInt(4) == 0) {
            drill.within(TTL, () -> revocations.add(drill.store().revokeLease(Etcd.revoke(lease.id()))));
        }
        checkUntilLost(name, lost, lastSent);
        drill.atEnd(() -> {
            boolean isRevoked = revocations.stream().anyMatch(answer -> answer.state() == Future.State.SUCCESS);
            boolean mustLast = !isRevoked && !script.rest().equals(Fate.REFUSED);
            boolean exists = drill.hasLease(lease.id());
            drill.require(exists || lost.isDone(), () -> name + " has ended, but the library does not say so");
            drill.require(!mustLast || !lost.isDone(), () -> name + " was lost, although it could be renewed");
            drill.require(mustLast || !exists, () -> name + " still exists, long after its end");
        });
    }

    /** The cluster may end a lease as soon as its TTL has passed since the last renewal was sent. */
    private void checkUntilLost(String name, CompletableFuture<Void> lost, AtomicLong lastSent) {
        long age = drill.simulation().now() - lastSent.get();
        if (lost.isDone()) {
            return;
        }
        drill.require(
                age <= TTL.toNanos(),
                () -> name + " still counts as held " + age / 1_000_000 + " ms after its last renewal was sent");
        drill.simulation().schedule(BETWEEN_CHECKS.toNanos(), () -> checkUntilLost(name, lost, lastSent));
    }
}
