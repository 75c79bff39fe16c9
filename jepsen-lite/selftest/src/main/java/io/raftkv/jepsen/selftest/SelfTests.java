package io.raftkv.jepsen.selftest;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.etcd.EtcdWorlds;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.Program;
import io.raftkv.jepsen.process.internal.ProcessTestGenerator;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.run.internal.Extension;
import io.raftkv.jepsen.sequence.worker.SequenceKind;
import io.raftkv.jepsen.sequence.worker.Worker;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.sim.internal.SimulatedStage;
import io.raftkv.raft.sim.CrashScenario;
import io.raftkv.raft.sim.Simulation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Adds this project's {@link SelfTest}s and sequences to the tester. */
public final class SelfTests implements Extension {
    /** A scenario ends early if one of its requests is lost with a leader. */
    private static final int ATTEMPTS = 8;

    @Override
    public List<Check> checks() {
        return Stream.of(SelfTest.values()).map(test -> check(test.toString())).toList();
    }

    @Override
    public Check check(String name) {
        SelfTest test = SelfTest.named(name);
        Occasion inSimulation = test.isPeriodic() ? Occasion.SOME_SIMULATIONS : Occasion.NONE;
        return new Check(
                name, test.check(), test.description(), test.needsProcesses() ? Occasion.PROCESSES : inSimulation);
    }

    @Override
    public Map<String, String> sequences() {
        var descriptions = new LinkedHashMap<String, String>();
        Stream.of(SequenceKind.values()).forEach(kind -> descriptions.put(kind.toString(), kind.description()));
        return descriptions;
    }

    @Override
    public List<String> sequencesOfSearch() {
        return SequenceKind.ROUND.stream().map(SequenceKind::toString).toList();
    }

    @Override
    public LongFunction<TestSpec> sequencesInTurn(List<String> names, long firstSeed) {
        var kinds = names.stream().map(SequenceKind::named).toList();
        return turn -> SequenceKind.inTurn(kinds, firstSeed, turn);
    }

    @Override
    public Optional<SequenceRunner> newSequenceRunner() {
        return Optional.of(new Worker(List.of()));
    }

    @Override
    public List<Finding> runChecks(Stage stage) {
        return switch (stage) {
            case SimulatedStage.Recovered(var simulation, var servers) ->
                onCluster(simulation, servers, ClusterScenarios::run);
            case SimulatedStage.Compared(var simulation, var servers) ->
                onCluster(simulation, servers, ClusterScenarios::runLast);
            case SimulatedStage.Judged(var spec, var build) -> standalone(spec, build);
            case EtcdWorlds.Planned(var plan, var options)
            when SelfTest.OPERATOR.isSelected(plan.spec()) && !allowsOperator(plan, options) ->
                throw new HarnessException(
                        "the check operator needs three of this project's servers behind proxies, the workload store, and only faults among "
                                + String.join(", ", ProcessTestGenerator.OF_REAL_PARTS));
            case EtcdWorlds.Recovered(var servers, var run, var options)
            when allowsOperator(run.plan(), options) -> {
                run.progress().accept("checking " + SelfTest.OPERATOR.description());
                yield List.of(new OperatorScenario(servers, run.temp()).run());
            }
            default -> List.of();
        };
    }

    /** The scenario needs a cluster in which neither the workload nor the faults have changed members or users. */
    private static boolean allowsOperator(Plan plan, ProcessOptions options) {
        return options.program() instanceof Program.RaftKv
                && options.network() == ProcessOptions.NetworkKind.PROXY
                && plan.spec().workload().equals("store")
                && plan.spec().nodes() == 3
                && plan.schedule().steps().stream()
                        .allMatch(step -> ProcessTestGenerator.OF_REAL_PARTS.contains(step.nemesis()));
    }

    private static List<Finding> onCluster(
            Simulation simulation, SimulatedServers servers, Function<ClusterScenarios, Optional<Verdict>> scenarios) {
        return ScenarioCluster.of(simulation, servers)
                .map(ClusterScenarios::new)
                .flatMap(scenarios)
                .map(verdict -> new Finding("recovery", verdict))
                .stream()
                .toList();
    }

    private static List<Finding> standalone(TestSpec spec, Build build) {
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
                                        cluster,
                                        new SplittableRandom(
                                                cluster.simulation().seed()),
                                        /* asksLeader= */ seed % 2 == 0)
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
        Verdict nothing =
                new Verdict.Unknown("the scenario ended early " + ATTEMPTS + " times, and has checked nothing");
        return LongStream.range(seed, seed + ATTEMPTS)
                .mapToObj(each -> ScenarioCluster.withNew(
                        each,
                        build,
                        cluster -> scenario.apply(cluster)
                                .<Verdict>map(Verdict.Invalid::new)
                                .orElseGet(() -> cluster.hasChecked().get()
                                        ? new Verdict.Valid("no answer was wrong")
                                        : nothing)))
                .filter(verdict -> !verdict.equals(nothing))
                .findFirst()
                .orElse(nothing);
    }
}
