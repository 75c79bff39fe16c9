package io.raftkv.jepsen.selftest;

import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stages the ends of leases at which random runs seldom arrive. Renewals come just while the leader decides that their leases have
 * expired. And a long lease passes the time at which the leader records what is left of it.
 */
record ExpiryScenario(ScenarioCluster tested) {
    private static final int LEASES = 60;
    private static final Duration SHORT = Duration.ofSeconds(5);

    /** Each entry stays uncommitted for twice as long, so that renewals and expiries overlap. */
    private static final Duration DELAY = Duration.ofMillis(60);

    private static final Duration LONG = Duration.ofMinutes(12);
    private static final Duration AFTER_CHECKPOINT = Duration.ofSeconds(330);

    /** For the checkpoint's age, and for the time without a leader. */
    private static final long TOLERANCE_SECONDS = 170;

    /** Returns the first wrong answer. */
    Optional<String> lateRenewals() {
        Simulation simulation = tested.simulation();
        Store store = tested.servers().store(tested.leader());
        tested.cluster().network().setConditions(LinkConditions.GOOD.withDelays(DELAY, DELAY));
        var wrong = new ArrayList<String>();
        for (int i = 0; i < LEASES; i++) {
            long late = SHORT.minusMillis(600).plusMillis(30L * i).toNanos();
            var _ = store.grantLease(Etcd.grant(0, SHORT.toSeconds()))
                    .thenAccept(
                            granted -> simulation.schedule(late, () -> renewAndLook(store, granted.getID(), wrong)));
        }
        simulation.runFor(SHORT.plusSeconds(4));
        tested.heal();
        return wrong.stream().findFirst();
    }

    private void renewAndLook(Store store, long id, List<String> wrong) {
        long sent = tested.simulation().now();
        var look = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        var _ = store.keepAlive(Etcd.keepAlive(id))
                .thenAccept(renewed -> tested.simulation()
                        .schedule(Duration.ofSeconds(1).toNanos(), () -> {
                            var _ = store.timeToLive(look).thenAccept(left -> {
                                long age = tested.simulation().now() - sent;
                                if (renewed.getTTL() > 0 && left.getTTL() < 0 && age < SHORT.toNanos()) {
                                    wrong.add("a lease was renewed for " + renewed.getTTL()
                                            + " s just before its end, and had ended " + age / 1_000_000 + " ms later");
                                }
                            });
                        }));
    }

    /** A restart of all servers must neither begin a lease again, nor forget a renewal. */
    Optional<String> checkpoint() {
        var grant = Etcd.grant(0, LONG.toSeconds());
        var ids = Stream.generate(() -> tested.answerTo(tested.leader(), store -> store.grantLease(grant)))
                .limit(2)
                .flatMap(Optional::stream)
                .map(LeaseGrantResponse::getID)
                .toList();
        tested.simulation().runFor(AFTER_CHECKPOINT);
        if (ids.size() < 2
                || tested.answerTo(tested.leader(), store -> store.keepAlive(Etcd.keepAlive(ids.getLast())))
                        .isEmpty()) {
            return Optional.empty();
        }
        tested.cluster().ids().forEach(tested.cluster()::crash);
        tested.cluster().ids().forEach(tested.cluster()::restart);
        tested.simulation().runFor(ScenarioCluster.TIMEOUT);
        return wrongTime(ids.getFirst(), LONG.minus(AFTER_CHECKPOINT)).or(() -> wrongTime(ids.getLast(), LONG));
    }

    private Optional<String> wrongTime(long id, Duration due) {
        var look = LeaseTimeToLiveRequest.newBuilder().setID(id).build();
        return tested.answerTo(tested.leader(), store -> store.timeToLive(look))
                .map(LeaseTimeToLiveResponse::getTTL)
                .filter(left -> left
                                < due.minus(ScenarioCluster.TIMEOUT.multipliedBy(2))
                                        .toSeconds()
                        || left > due.toSeconds() + TOLERANCE_SECONDS)
                .map(left -> "a lease had " + due.toSeconds() + " s left before all servers restarted, and " + left
                        + " s afterwards");
    }
}
