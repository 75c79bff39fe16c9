package io.raftkv.jepsen.real;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.os.FaketimeClocks;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Target.Group;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out whether libfaketime itself has caused a violation. Merely loading it stops the timed waits of some programs. */
public final class ControlRun {
    private ControlRun() {}

    /**
     * Returns the result of a run, with {@code unknown} for each violation if the servers also fail with libfaketime and right
     * clocks, but not without it.
     *
     * @param runner is called up to twice, and only after a violation with libfaketime
     */
    public static TestResult confirm(
            RealRun run, TestResult result, Function<Plan, TestResult> runner, Consumer<String> progress) {
        Plan plan = run.plan();
        var steps = plan.schedule().steps().stream()
                .collect(Collectors.partitioningBy(step -> ProcessNemesis.isOfClocks(step.fault())));
        List<Step> ofClocks = steps.getOrDefault(true, List.of());
        List<Step> others = steps.getOrDefault(false, List.of());
        if (!result.isViolated() || ofClocks.isEmpty() || !(run.target().clocks() instanceof FaketimeClocks)) {
            return result;
        }
        progress.accept("a control run follows, with libfaketime but right clocks");
        var noJump = new Step(
                Duration.ZERO,
                ofClocks.getFirst().nemesis(),
                Step.Phase.START,
                new Fault.ClockJump(Group.ALL, Duration.ZERO));
        try {
            if (!runner.apply(plan.steps(
                            Stream.concat(Stream.of(noJump), others.stream()).toList()))
                    .isViolated()) {
                return result;
            }
            progress.accept("that fails, too; another one follows without libfaketime");
            if (runner.apply(plan.steps(others)).isViolated()) {
                return result;
            }
        } catch (HarnessException brokenOff) {
            progress.accept(
                    "the violation stands, because the control run could not finish: " + brokenOff.getMessage());
            return result;
        }
        return new TestResult(
                result.spec(),
                result.schedule(),
                result.history(),
                result.findings().stream().map(ControlRun::asUnknown).toList());
    }

    private static Finding asUnknown(Finding finding) {
        return finding.verdict() instanceof Verdict.Invalid seen
                ? new Finding(
                        finding.check(),
                        new Verdict.Unknown(
                                "the servers do not work with libfaketime even if no clock is changed, so test them without clock faults; seen: "
                                        + seen.explanation()))
                : finding;
    }
}
