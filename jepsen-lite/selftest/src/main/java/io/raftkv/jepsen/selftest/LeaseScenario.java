package io.raftkv.jepsen.selftest;

import io.grpc.MethodDescriptor;
import io.raftkv.client.KvClient;
import io.raftkv.client.Lease;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.jepsen.selftest.ClientScenario.Script;
import io.raftkv.jepsen.sim.machine.CallFaults;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** The part of a {@link ClientScenario} in which a {@link Lease} must be renewed, and must know in time when it is lost. */
record LeaseScenario(ClientScenario scenario) {
    private static final int CLIENTS = 12;
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration BETWEEN_CHECKS = Duration.ofMillis(100);
    private static final CallFaults LATE = CallFaults.delayedBy(Duration.ofMillis(400));

    void begin() {
        var methods =
                Set.<MethodDescriptor<?, ?>>of(LeaseGrpc.getLeaseGrantMethod(), LeaseGrpc.getLeaseKeepAliveMethod());
        var possibleFaults =
                List.of(CallFaults.GOOD, LATE, LATE, CallFaults.REFUSED, CallFaults.resetAfterResponses(0));
        for (int number = 0; number < CLIENTS; number++) {
            Script script = scenario.script(
                    3, possibleFaults, List.of(CallFaults.GOOD, LATE, CallFaults.REFUSED, CallFaults.REFUSED));
            var lastSent = new AtomicLong();
            KvClient client = scenario.client(script, methods, callFaults -> {
                if (!callFaults.equals(CallFaults.REFUSED)) {
                    lastSent.set(scenario.simulation().now());
                }
            });
            var _ = client.leaseAsync(TTL).thenAccept(lease -> hold(lease, script, lastSent));
        }
    }

    private void hold(Lease lease, Script script, AtomicLong lastSent) {
        String name = "a lease of " + TTL.toSeconds() + " s (connections: " + script + ")";
        CompletableFuture<Void> lost = lease.lost();
        var revocations = new ArrayList<CompletableFuture<?>>();
        if (scenario.random().nextInt(4) == 0) {
            scenario.within(TTL, () -> revocations.add(scenario.store().revokeLease(Etcd.revoke(lease.id()))));
        }
        checkUntilLost(name, lost, lastSent);
        scenario.atEnd(() -> {
            boolean isRevoked = revocations.stream().anyMatch(answer -> answer.state() == Future.State.SUCCESS);
            boolean mustLast = !isRevoked && !script.rest().equals(CallFaults.REFUSED);
            boolean exists = scenario.hasLease(lease.id());
            scenario.require(exists || lost.isDone(), () -> name + " has ended, but the library does not say so");
            scenario.require(!mustLast || !lost.isDone(), () -> name + " was lost, although it could be renewed");
            scenario.require(mustLast || !exists, () -> name + " still exists, long after its end");
        });
    }

    /** The cluster may end a lease as soon as its TTL has passed since the last renewal was sent. */
    private void checkUntilLost(String name, CompletableFuture<Void> lost, AtomicLong lastSent) {
        long age = scenario.simulation().now() - lastSent.get();
        if (lost.isDone()) {
            return;
        }
        scenario.require(
                age <= TTL.toNanos(),
                () -> name + " still counts as held " + age / 1_000_000 + " ms after its last renewal was sent");
        scenario.simulation().schedule(BETWEEN_CHECKS.toNanos(), () -> checkUntilLost(name, lost, lastSent));
    }
}
