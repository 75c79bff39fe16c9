package io.raftkv.jepsen.command;

import io.raftkv.jepsen.run.Draw;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.Search;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * {@code jepsen-lite run} without a description of the test: a {@link Search} with its progress on the terminal.
 *
 * @param report for the run that found a violation
 */
record SearchRun(PrintWriter out, PrintWriter err, RunReport report) {

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(10);

    /**
     * Searches on all processors, and returns the exit code.
     *
     * @param within no run begins after this time
     */
    int search(Draw draw, long firstSeed, Duration within) throws IOException, InterruptedException {
        return search(listener -> Search.of(draw, Build.CORRECT, firstSeed, within, listener), within, report::write);
    }

    /** Writes the report of a violation. */
    @FunctionalInterface
    interface Writing {
        void write(TestResult violation) throws IOException;
    }

    /** The same for the search that {@code maker} creates with a listener. */
    int search(Function<Consumer<Search.Progress>, Search> maker, Duration within, Writing writing)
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
        var found = search.run(Runtime.getRuntime().availableProcessors());
        Search.Progress all = search.progress();
        double seconds = all.elapsed().toMillis() / 1e3;
        if (found.isEmpty()) {
            out.printf("no violation in %.1f s: %s%n", seconds, runs(all));
            if (all.good() == 0) {
                search.lastUnknown().ifPresent(this::explainUnknown);
            }
            report.warnOfOlderFiles();
            return all.good() > 0 ? JepsenLite.GOOD : JepsenLite.UNKNOWN;
        }
        TestResult violation = found.get();
        var outcome = new Outcome(violation);
        outcome.printSummary(out, seconds);
        outcome.explain(out);
        writing.write(violation);
        report.sayHowToRepeat(violation);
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
