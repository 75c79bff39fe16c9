package io.raftkv.jepsen.command;

import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessDraw;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.process.ProcessTrial;
import io.raftkv.jepsen.process.RealRuns;
import io.raftkv.jepsen.run.Conditions;
import io.raftkv.jepsen.run.Draw;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.Search;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * {@code jepsen-lite run} without a description of the test: a {@link Search} with its progress on the terminal.
 *
 * @param report for the run that found a violation
 */
record SearchRun(PrintWriter out, PrintWriter err, RunReport report) {

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);
    private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

    /** Some of the planted mistakes need about so many runs. */
    private static final int FEW_RUNS = 100;

    /**
     * Searches in the simulation on all processors, and returns the exit code.
     *
     * @param within no run begins after this time
     */
    int search(Draw draw, long firstSeed, Duration within) throws IOException, InterruptedException {
        return search(listener -> Search.of(draw, Build.CORRECT, firstSeed, within, listener), within, report::write);
    }

    /** The same with {@link RealRuns} in between. */
    int searchBothWorlds(Draw draw, ProcessOptions options, long firstSeed, Duration within)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        var real = new RealRuns(
                ProcessDraw.besideSimulation(draw.workload()),
                ProcessTrial.of(options),
                firstSeed,
                within,
                () -> Duration.ofNanos(System.nanoTime() - begun),
                err::println);
        LongFunction<TestResult> test = seed -> real.runIfDue().orElseGet(() -> {
            TestSpec spec = draw.test(seed);
            TestResult result = SimulatedWorld.run(spec, spec.schedule(), Build.CORRECT);
            if (result.isViolated()) {
                real.end();
            }
            return result;
        });
        // Only simulated tests have drawn conditions.
        Function<TestResult, RunReport> reportOf = violation ->
                violation.spec().conditions() == Conditions.DRAWN ? report : report.in(RunCommand.PROCESSES);
        return search(
                listener -> new Search(test, firstSeed, within, listener),
                PROCESSORS,
                within,
                violation -> reportOf.apply(violation).write(violation),
                reportOf);
    }

    /** Searches with real processes, one run after the other, and returns the exit code. */
    int searchProcesses(ProcessDraw draw, ProcessOptions options, long firstSeed, Duration within)
            throws IOException, InterruptedException {
        var trial = ProcessTrial.of(options);
        LongFunction<TestResult> test = seed -> {
            TestResult result = trial.run(draw.test(seed));
            if (result.history().events().isEmpty()) {
                throw new HarnessException(
                        result.findings().getFirst().verdict().explanation());
            }
            err.println(RealRuns.summary(result) + report.processFlags());
            return result;
        };
        return search(
                listener -> new Search(test, firstSeed, within, listener),
                1,
                within,
                report::write,
                violation -> report);
    }

    /** Writes the report of a violation. */
    @FunctionalInterface
    interface Writing {
        void write(TestResult violation) throws IOException;
    }

    /** Performs the search that {@code maker} creates with a listener, on all processors, and returns the exit code. */
    int search(Function<Consumer<Search.Progress>, Search> maker, Duration within, Writing writing)
            throws IOException, InterruptedException {
        return search(maker, PROCESSORS, within, writing, violation -> report);
    }

    private int search(
            Function<Consumer<Search.Progress>, Search> maker,
            int threads,
            Duration within,
            Writing writing,
            Function<TestResult, RunReport> reportOf)
            throws IOException, InterruptedException {
        var nextLine = new Object() {
            private Duration at = BETWEEN_LINES;
        };
        var search = maker.apply(progress -> {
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
            if (all.good() == 0) {
                search.lastUnknown().ifPresent(this::explainUnknown);
            } else if (all.good() < FEW_RUNS) {
                out.println("little was tested: only " + runs(all.good(), "")
                        + " had a verdict, and some mistakes take " + FEW_RUNS
                        + " or more to show; search for longer with --within, or on a less busy machine");
            }
            report.warnOfOlderFiles();
            return all.good() > 0 ? JepsenLite.GOOD : JepsenLite.UNKNOWN;
        }
        TestResult violation = found.get();
        var outcome = new Outcome(violation);
        outcome.printSummary(out, seconds);
        outcome.explain(out);
        writing.write(violation);
        reportOf.apply(violation).sayHowToRepeat(violation);
        return outcome.exitCode();
    }

    private void explainUnknown(TestResult result) {
        out.println(
                "no run had a verdict; the last one was seed " + result.spec().seed() + ":");
        new Outcome(result).printFindings(out);
    }

    private static String runs(Search.Progress progress) {
        return runs(progress.good(), "good ") + ", " + progress.operations() + " operations"
                + (progress.unknown() == 0 ? "" : "; " + runs(progress.unknown(), "") + " showed too little");
    }

    private static String runs(long number, String kind) {
        return number + " " + kind + (number == 1 ? "run" : "runs");
    }
}
