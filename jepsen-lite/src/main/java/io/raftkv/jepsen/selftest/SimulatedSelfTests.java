package io.raftkv.jepsen.selftest;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.Examination;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.ScenarioTests;
import io.raftkv.jepsen.sim.SimulatedServers;
import io.raftkv.raft.sim.CrashScenario;
import io.raftkv.raft.sim.Simulation;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.Stream;

/** Runs the {@link SelfTest}s of the simulation. */
public final class SimulatedSelfTests implements ScenarioTests {

    @Override
    public Optional<Verdict> afterRecovery(Simulation simulation, SimulatedServers servers) {
        return ScenarioCluster.of(simulation, servers)
                .map(ClusterScenarios::new)
                .flatMap(ClusterScenarios::run);
    }

    @Override
    public Optional<Verdict> afterComparison(Simulation simulation, SimulatedServers servers) {
        return ScenarioCluster.of(simulation, servers)
                .map(ClusterScenarios::new)
                .flatMap(ClusterScenarios::runLast);
    }

    @Override
    public List<Finding> standalone(TestSpec spec, Build build) {
        return Stream.of(SelfTest.values())
                .filter(test -> test.isDue(spec))
                .map(test -> new Finding(test.check(), run(test, spec.seed(), build)))
                .toList();
    }

    private static Verdict run(SelfTest test, long seed, Build build) {
        return switch (test) {
            case CRASH_POINTS -> crashPoints(seed);
            case CLIENT_LIBRARY -> Examination.both(ClientScenario.run(seed, build), FailoverScenario.run(seed, build));
            case AVAILABILITY -> AvailabilityScenario.run(seed, build);
            case ROCKSDB -> RocksScenario.run(seed);
            case ISOLATED_FOLLOWER ->
                onNewCluster(seed, build, cluster -> new ClusterScenarios(cluster).isolatedFollower());
            case LEASE_OUTAGE ->
                onNewCluster(seed, build, cluster -> new ClusterScenarios(cluster).leaseInOutage(cluster.leader()));
            case MEMBER_CHANGES ->
                onNewCluster(
                        seed,
                        build,
                        cluster -> new MemberScenario(
                                        cluster, new SplittableRandom(seed), /* asksLeader= */ seed % 2 == 0)
                                .run());
            case CATCH_UP -> onNewCluster(seed, build, cluster -> new CatchUpScenario(cluster).run());
            case OPERATOR -> new Verdict.Unknown("this check needs --world process");
        };
    }

    private static Verdict crashPoints(long seed) {
        var result = CrashScenario.run(seed, /* isHosted= */ SelfTest.CRASH_POINTS.round(seed) % 2 == 0);
        return result.failure() == null
                ? new Verdict.Valid(
                        result.restarts() + " restarts after crashes between two disk operations lost nothing")
                : new Verdict.Invalid(result.failure());
    }

    /** The cluster of the run may be too small for a scenario, and can have only one that changes it. */
    private static Verdict onNewCluster(long seed, Build build, Function<ScenarioCluster, Optional<String>> scenario) {
        return ScenarioCluster.withNew(
                seed,
                build,
                cluster -> scenario.apply(cluster)
                        .<Verdict>map(Verdict.Invalid::new)
                        .orElse(new Verdict.Valid("no answer was wrong")));
    }
}
