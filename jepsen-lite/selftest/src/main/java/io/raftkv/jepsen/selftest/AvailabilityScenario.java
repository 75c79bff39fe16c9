package io.raftkv.jepsen.selftest;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Checks that the cluster serves while a fault lasts. The disks or links of one, two or all servers become slow, by up to three election
 * timeouts, and stay so. In half of the runs a server is also killed or cut off. The others are a connected majority, so a write that a
 * client repeats at any of them must take effect there within the {@link #bound}, time after time.
 */
final class AvailabilityScenario {
    private static final int ROUNDS = 3;
    private static final int MAX_DELAY_TIMEOUTS = 3;
    private static final int BOUND_TIMEOUTS = 10;

    /** Enough for several elections with their backoff. */
    private static final int BOUND_DELAYS = 60;

    private final ScenarioCluster tested;
    private final Simulation simulation;
    private final SimulatedCluster<?> cluster;
    private final RandomGenerator random;
    private final Duration electionTimeout;
    private final Duration delay;
    private final List<Long> slow;
    private final List<Long> majority;

    private AvailabilityScenario(ScenarioCluster tested) {
        this.tested = tested;
        this.simulation = tested.simulation();
        this.cluster = tested.cluster();
        this.random = simulation.random("availability");
        this.electionTimeout = tested.servers().config().raft().electionTimeout();
        this.delay = Duration.ofMillis(random.nextLong(1, MAX_DELAY_TIMEOUTS * electionTimeout.toMillis()));
        this.majority = new ArrayList<>(cluster.ids());
        Collections.shuffle(majority, random);
        this.slow = List.copyOf(majority.subList(0, random.nextInt(1, majority.size() + 1)));
    }

    /** Carries out the scenario of a seed. */
    static Verdict run(long seed, Build build) {
        return ScenarioCluster.withNew(
                seed, ClientScenario.withUsualLimits(build), tested -> new AvailabilityScenario(tested).run());
    }

    private Verdict run() {
        cluster.network().setConditions(ClientScenario.IN_ORDER);
        boolean ofDisks = random.nextInt(3) > 0;
        slow.forEach(ofDisks ? id -> cluster.disk(id).slowDown(delay) : this::slowDownLinksFrom);
        String fault = (ofDisks ? "each fsync" : "each message") + " of the servers " + slow + " took "
                + delay.toMillis() + " ms";
        int roundOfLoss = random.nextInt(2 * ROUNDS);
        for (int round = 0; round < ROUNDS; round++) {
            fault += round == roundOfLoss ? loseServer() : "";
            for (long server : majority) {
                Duration bound = bound(server, ofDisks);
                if (!writes(server, "available/" + round + "/" + server, bound)) {
                    return new Verdict.Invalid("no write at S" + server + " took effect within " + bound.toMillis()
                            + " ms while " + fault);
                }
            }
        }
        return new Verdict.Valid("the majority served while " + fault);
    }

    /** Slow disks do not count for a server in a majority of fast ones. Slow links do, because the leader may be behind one. */
    private Duration bound(long server, boolean ofDisks) {
        boolean isInFastMajority = ofDisks
                && !slow.contains(server)
                && majority.stream().filter(id -> !slow.contains(id)).count()
                        > cluster.ids().size() / 2;
        return electionTimeout
                .multipliedBy(BOUND_TIMEOUTS)
                .plus(delay.multipliedBy(isInFastMajority ? 0 : BOUND_DELAYS));
    }

    private void slowDownLinksFrom(long server) {
        cluster.ids()
                .forEach(other -> cluster.network()
                        .setConditions(new Link(server, other), LinkConditions.GOOD.withDelays(delay, delay)));
    }

    /** Mostly the leader. Returns a description. */
    private String loseServer() {
        long lost = random.nextInt(4) == 0 || cluster.leaders().isEmpty()
                ? majority.getLast()
                : cluster.leaders().getFirst();
        majority.remove(Long.valueOf(lost));
        if (random.nextBoolean()) {
            tested.isolate(lost);
            return ", and S" + lost + " was cut off";
        }
        cluster.kill(lost);
        majority.forEach(server -> cluster.network().refuseConnection(new Link(server, lost)));
        return ", and S" + lost + " was dead";
    }

    /** The slowest disks need longer than the request timeout, so a write also counts if its client can read it afterwards. */
    private boolean writes(long server, String key, Duration bound) {
        var read = Etcd.get(key).toBuilder().setSerializable(true).build();
        long end = simulation.now() + bound.toNanos();
        while (simulation.now() < end) {
            if (tested.answerTo(server, store -> store.put(Etcd.put(key, "1"))).isPresent()
                    || tested.answerTo(server, store -> store.range(read))
                            .filter(range -> range.getCount() > 0)
                            .isPresent()) {
                return simulation.now() <= end;
            }
            simulation.runFor(electionTimeout.dividedBy(10));
        }
        return false;
    }
}
