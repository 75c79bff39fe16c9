package io.raftkv.jepsen.selftest;

import io.raftkv.jepsen.etcd.EtcdServers;
import io.raftkv.jepsen.etcd.EtcdTarget;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessDraw;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.process.Program;
import io.raftkv.jepsen.real.RealRun;
import io.raftkv.jepsen.real.RunContext;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Opens the runs of {@link ProcessWorld}: an {@link EtcdTarget}, whose last check is {@link SelfTest#OPERATOR} where that is possible. */
public final class ProcessSelfTests implements ProcessWorld.Provider {

    @Override
    public RealRun open(Plan plan, ProcessOptions options, Consumer<String> progress, boolean onlyLogsOfViolation) {
        boolean isDue = isPossible(plan, options);
        if (SelfTest.OPERATOR.isSelected(plan.spec()) && !isDue) {
            throw new HarnessException(
                    "the check operator needs three of this project's servers behind proxies, the workload store, and only faults among "
                            + String.join(", ", ProcessDraw.OF_REAL_PARTS));
        }
        return RealRun.open(
                plan,
                progress,
                run -> new EtcdTarget(
                        run,
                        options,
                        onlyLogsOfViolation,
                        servers -> isDue ? Optional.of(check(servers, run)) : Optional.empty()));
    }

    /** The scenario needs a cluster in which neither the workload nor the faults have changed members or users. */
    private static boolean isPossible(Plan plan, ProcessOptions options) {
        return options.program() instanceof Program.RaftKv
                && options.network() == ProcessOptions.NetworkKind.PROXY
                && plan.spec().workload().equals("store")
                && plan.spec().nodes() == 3
                && plan.schedule().steps().stream()
                        .allMatch(step -> ProcessDraw.OF_REAL_PARTS.contains(step.nemesis()));
    }

    private static Finding check(EtcdServers servers, RunContext run) {
        run.progress().accept("checking " + SelfTest.OPERATOR.description());
        return new OperatorScenario(servers, run.temp()).run();
    }

    @Override
    public List<String> possibleFaults(ProcessOptions options) {
        var any = TestSpec.of("register", "none", 1).time(Duration.ofMinutes(10));
        RealRun run = open(Plan.of(any), options, line -> {}, /* onlyLogsOfViolation= */ true);
        try {
            return Stream.concat(Nemeses.all().stream(), Nemeses.ofProcesses().stream())
                    .map(Nemesis::name)
                    .filter(name -> !ProcessDraw.MOUNTING.contains(name))
                    .filter(name ->
                            run.whyImpossible(any.nemesis(name).schedule()).isEmpty())
                    .toList();
        } finally {
            run.tearDown(List.of());
        }
    }
}
