package io.raftkv.jepsen.command;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.node.NodeDraw;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessDraw;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessTrial;
import io.raftkv.jepsen.process.ProcessWorld;
import io.raftkv.jepsen.process.RealRuns;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.Draw;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.Search;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;

/**
 * {@code jepsen-lite run} without a description of the test: one {@link Search} with its progress on the terminal. Each method
 * returns the exit code.
 */
final class SearchRun {

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    /** Some of the planted mistakes need about so many runs. */
    private static final int FEW_RUNS = 100;

    private final PrintWriter out;
    private final PrintWriter err;
    private final RunReport report;
    private final long firstSeed;
    private final Duration within;

    /** The worlds of the runs with a violation, for the report. */
    private final Map<TestSpec, World> violated = new ConcurrentHashMap<>();

    /** No run begins after {@code within}. */
    SearchRun(RunReport report, long firstSeed, Duration within) {
        this.out = report.out();
        this.err = report.err();
        this.report = report;
        this.firstSeed = firstSeed;
        this.within = within;
    }

    /** Searches in the simulation on all processors. */
    int searchSimulation(Draw draw) throws IOException, InterruptedException {
        return search(seed -> simulate(draw.test(seed)), PROCESSORS);
    }

    /** The same with {@link RealRuns} in between. */
    int searchBothWorlds(Draw draw, ProcessOptions options) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        var real = new RealRuns(
                ProcessDraw.besideSimulation(draw.workload()),
                trial(options),
                firstSeed,
                within,
                () -> Duration.ofNanos(System.nanoTime() - begun),
                err::println);
        LongFunction<TestResult> test = seed -> real.runIfDue().orElseGet(() -> {
            TestResult result = simulate(draw.test(seed));
            if (result.isViolated()) {
                real.end();
            }
            return result;
        });
        return search(test, PROCESSORS);
    }

    /** Searches with real processes, one run after the other. */
    int searchProcesses(ProcessDraw draw, ProcessOptions options) throws IOException, InterruptedException {
        LongFunction<TestResult> test = seed -> {
            TestResult result = trial(options).run(draw.test(seed));
            if (result.history().events().isEmpty()) {
                throw new HarnessException(
                        result.findings().getFirst().verdict().explanation());
            }
            err.println(RealRuns.summary(result) + report.processFlags());
            return result;
        };
        return search(test, 1);
    }

    /** Searches with programs on all processors. */
    int searchPrograms(NodeDraw draw) throws IOException, InterruptedException {
        long end = System.nanoTime() + within.toNanos();
        // A search needs one verdict, however slow the machine is.
        var hasGoodRun = new AtomicBoolean();
        BooleanSupplier isOver = () -> !violated.isEmpty() || (hasGoodRun.get() && System.nanoTime() - end > 0);
        LongFunction<TestResult> test = seed -> {
            TestResult result = run(NodeWorld.of(line -> {}).open(Plan.of(draw.test(seed)), isOver));
            hasGoodRun.compareAndSet(false, result.isGood());
            return result;
        };
        return search(test, PROCESSORS);
    }

    private TestResult simulate(TestSpec test) {
        return run(SimulatedWorld.of(Plan.of(test), Build.CORRECT));
    }

    private ProcessTrial trial(ProcessOptions options) {
        return new ProcessTrial(test -> run(ProcessWorld.of(Plan.of(test), options, line -> {}, true)));
    }

    private TestResult run(World world) {
        TestResult result = report.run(world);
        if (result.isViolated()) {
            violated.put(result.spec(), world);
        }
        return result;
    }

    /** Searches with the tests of successive seeds. */
    int search(LongFunction<TestResult> test, int threads) throws IOException, InterruptedException {
        var nextLine = new Object() {
            private Duration at = BETWEEN_LINES;
        };
        var search = new Search(test, firstSeed, within, progress -> {
            if (progress.elapsed().compareTo(nextLine.at) >= 0
                    && progress.elapsed().compareTo(within) < 0) {
                nextLine.at = progress.elapsed().plus(BETWEEN_LINES);
                err.println(progress.elapsed().toSeconds() + " s of " + within.toSeconds() + " s: " + runs(progress));
                err.flush();
            }
        });
        var found = search.run(threads);
        Search.Progress all = search.progress();
        double seconds = all.elapsed().toMillis() / 1e3;
        if (found.isEmpty()) {
            out.printf("no violation in %.1f s: %s%n", seconds, runs(all));
            search.lastUnknown().ifPresent(last -> explainUnknown(last, all.good()));
            if (all.good() > 0 && all.good() < FEW_RUNS) {
                out.println("little was tested: only " + runs(all.good(), "")
                        + " had a verdict, and some mistakes take " + FEW_RUNS
                        + " or more to show; search for longer with --within, or on a less busy machine");
            }
            report.warnOfOlderFiles();
            return all.good() > 0 ? JepsenLite.GOOD : JepsenLite.UNKNOWN;
        }
        TestResult violation = found.get();
        new Outcome(violation).printSummary(out, seconds);
        World world = Objects.requireNonNull(violated.get(violation.spec()));
        if (!(world instanceof ReplayableWorld)) {
            report.confirmLogsOfSearch();
        }
        return report.conclude(world, violation);
    }

    private void explainUnknown(TestResult result, long goodRuns) {
        out.println((goodRuns == 0 ? "no run had a verdict; the last one" : "the last run that showed too little")
                + " was seed " + result.spec().seed() + ":");
        if (goodRuns == 0) {
            new Outcome(result).printFindings(out);
        } else { // a line that begins with "unknown:" would look like the verdict of the search
            result.findings().stream()
                    .filter(finding -> !(finding.verdict() instanceof Verdict.Valid))
                    .forEach(finding -> out.println(
                            "  " + finding.check() + ": " + finding.verdict().explanation()));
        }
    }

    private static String runs(Search.Progress progress) {
        return runs(progress.good(), "good ") + ", " + progress.operations() + " operations"
                + (progress.unknown() == 0 ? "" : "; " + runs(progress.unknown(), "") + " showed too little");
    }

    private static String runs(long number, String kind) {
        return number + " " + kind + (number == 1 ? "run" : "runs");
    }
}
