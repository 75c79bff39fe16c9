package io.raftkv.jepsen.command;

import static java.util.Objects.requireNonNull;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.ProcessTrial;
import io.raftkv.jepsen.report.CiReport;
import io.raftkv.jepsen.report.Retelling;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Runner;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.shrink.FaultShrinker;
import io.raftkv.jepsen.system.SystemWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** {@code jepsen-lite run --system}: runs tests one after the other, shortens a failure, and reports to CI. */
final class SystemSearch {
    /** The directories within the report: for the shortest run that failed, and the last crash that did not come again. */
    static final String SHRUNK = "shrunk";

    static final String UNCONFIRMED = "unconfirmed";

    /** The directory for the output of a run that could not be finished, and so has no report. */
    static final String ERROR_LOGS = "error-logs";

    /** More crashes than this in a search are not the machine's fault alone. */
    private static final int EXCUSED_CRASHES = 1;

    private final SystemWorld world;
    private final RunReport report;
    private final CiReport ci;
    private final PrintWriter out;
    private final TriedFaults faults = new TriedFaults();
    private @Nullable World last;
    private double lastSeconds;

    SystemSearch(SystemWorld world, RunReport report) {
        this.world = world;
        this.report = report;
        this.ci = new CiReport(world.system().file().toString());
        this.out = report.out();
    }

    /** Runs plans until one is not good, and returns the exit code. */
    int runEach(List<Plan> plans) throws IOException {
        return reported(() -> {
            TestResult result = counted(run(plans.getFirst()));
            for (int next = 1; next < plans.size() && result.isGood(); next++) {
                result = counted(run(plans.get(next)));
            }
            if (!result.isGood() && !result.isViolated()) {
                ci.addError("the last run has no verdict");
            }
            return report.conclude(requireNonNull(last), result);
        });
    }

    /**
     * Runs the tests of successive seeds until one has a violation, and returns the exit code.
     *
     * @param hasTime whether a further test may begin
     * @param toShrink the time for the search for a shorter schedule; null for none
     */
    int search(LongFunction<TestSpec> tests, long firstSeed, BooleanSupplier hasTime, @Nullable Duration toShrink)
            throws IOException {
        return reported(() -> {
            long begun = System.nanoTime();
            // A trial may run a test twice, and report either run.
            var worlds = new IdentityHashMap<History, World>();
            var trial = new ProcessTrial(test -> {
                TestResult ran = run(Plan.of(test));
                worlds.put(ran.history(), requireNonNull(last));
                return ran;
            });
            int good = 0;
            int runs = 0;
            int crashes = 0;
            TestResult result;
            do {
                result = trial.run(tests.apply(firstSeed + runs++));
                last = worlds.get(result.history());
                worlds.clear();
                counted(result);
                good += result.isGood() ? 1 : 0;
                if (!result.isGood() && !result.isViolated()) {
                    new Outcome(result).printFindings(out);
                }
                if (!result.isViolated() && hasLostAServer(result)) {
                    crashes++;
                    report.in(UNCONFIRMED, null).write(requireNonNull(last), result);
                }
            } while (!result.isViolated() && hasTime.getAsBoolean());
            double seconds = (System.nanoTime() - begun) / 1e9;
            if (result.isViolated()) {
                out.printf("found after %.1f s%n", seconds);
                report.conclude(requireNonNull(last), result);
                if (toShrink != null) {
                    shrink(result, toShrink);
                }
                return JepsenLite.VIOLATION;
            }
            report.write(requireNonNull(last), result);
            String useless = String.join(", ", faults.useless());
            String lack = useless.isEmpty() ? "" : "; these faults never took effect: " + useless;
            boolean isGood = good > 0 && !faults.wereOftenUseless() && crashes <= EXCUSED_CRASHES;
            String counts = good + " of " + runs + " runs were good" + lack
                    + (crashes == 0
                            ? ""
                            : "; a server ended by itself in " + crashes + ", which no second run has confirmed");
            out.printf("%s: no violation in %.1f s; %s%n", isGood ? "good" : "unknown", seconds, counts);
            if (!isGood) {
                ci.addError(good == 0 ? "no run had a verdict" : counts);
            }
            return isGood ? JepsenLite.GOOD : JepsenLite.UNKNOWN;
        });
    }

    private static boolean hasLostAServer(TestResult result) {
        return result.findings().stream()
                .anyMatch(finding ->
                        finding.check().equals("processes") && !(finding.verdict() instanceof Verdict.Valid));
    }

    private TestResult run(Plan plan) {
        last = null;
        try {
            return run(plan, line -> report.err().println("seed " + plan.spec().seed() + ": " + line));
        } catch (HarnessException brokenOff) {
            if (last instanceof Retelling opened) {
                report.writeLogs(ERROR_LOGS, opened);
            }
            throw brokenOff;
        }
    }

    private TestResult run(Plan plan, Consumer<String> progress) {
        long begun = System.nanoTime();
        last = world.open(plan, progress);
        TestResult result = Runner.run(last);
        lastSeconds = (System.nanoTime() - begun) / 1e9;
        return result;
    }

    private TestResult counted(TestResult result) throws IOException {
        new Outcome(result).printSummary(out, lastSeconds);
        result.findings().stream()
                .filter(finding ->
                        Set.of(SystemWorld.FAULTS, SystemWorld.ANSWERS).contains(finding.check()))
                .filter(finding -> finding.verdict() instanceof Verdict.Valid)
                .forEach(finding -> out.println("  " + finding.verdict().explanation()));
        ci.add(result, lastSeconds, report.again(requireNonNull(last)));
        save(ci.unfinished());
        if (result.spec().nodes() > 1) { // a search draws partitions even for a single server
            faults.addRun(
                    result.schedule().steps().stream().map(Step::nemesis).toList(), requireNonNull(last)::hasStruck);
        }
        return result;
    }

    private void save(CiReport state) throws IOException {
        if (report.directory() != null) {
            state.writeTo(report.directory());
        }
    }

    private void shrink(TestResult failed, Duration within) throws IOException {
        report.err()
                .println("looking for a shorter schedule, " + within.toSeconds()
                        + " s at most, and then repeating it; --no-shrink skips this");
        long end = System.nanoTime() + within.toNanos();
        var failures = new HashMap<Plan, Map.Entry<World, TestResult>>();
        Function<Plan, TestResult> attempt = plan -> {
            TestResult result;
            try {
                result = run(plan, line -> {});
            } catch (HarnessException impossible) {
                report.err().println("  " + describe(plan) + ": impossible, because " + impossible.getMessage());
                return new TestResult(plan.spec(), plan.schedule(), new History(List.of()), List.of());
            }
            report.err().println("  " + describe(plan) + ": " + result.conclusion());
            if (result.findings().stream()
                    .anyMatch(finding -> failed.findings().stream().anyMatch(finding::failsLike))) {
                failures.putIfAbsent(plan, Map.entry(requireNonNull(last), result));
            }
            return result;
        };
        var shrunk = new FaultShrinker(failed, attempt, () -> System.nanoTime() - end < 0).shrink();
        Plan plan = shrunk.plan();
        var text = new StringBuilder("shortest schedule: " + describe(plan) + "; it repeated the violation in "
                + shrunk.repeated() + " of " + shrunk.runs() + " further runs");
        plan.schedule().steps().forEach(step -> text.append("\n  ").append(step));
        var failure = failures.get(plan);
        if (report.directory() != null && failure != null) {
            Path schedule = report.directory().resolve(SHRUNK).resolve("schedule.txt");
            var files = report.in(SHRUNK, plan.schedule().steps().isEmpty() ? null : schedule);
            files.write(failure.getKey(), failure.getValue());
            text.append("\nagain: ").append(files.again(failure.getKey()));
        }
        out.println(text);
        ci.addNote(text.toString());
    }

    private static String describe(Plan plan) {
        return plan.schedule().steps().size() + " steps of faults in "
                + plan.spec().time().toSeconds() + " s";
    }

    private interface Course {
        int run() throws IOException;
    }

    /** Also a test that cannot be carried out, or is killed, must show in CI, in place of the files of an earlier one. */
    private int reported(Course course) throws IOException {
        try {
            return course.run();
        } catch (RuntimeException | IOException | Error failed) {
            ci.addError(String.valueOf(failed.getMessage()));
            report.warnOfOlderFiles();
            throw failed;
        } finally {
            save(ci);
            String page = System.getenv().getOrDefault("GITHUB_STEP_SUMMARY", "");
            try {
                if (!page.isEmpty()) {
                    Files.writeString(
                            Path.of(page), ci.summary(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
                }
            } catch (IOException unwritable) {
                report.err()
                        .println("cannot add the summary to " + page + ", which GITHUB_STEP_SUMMARY names: "
                                + unwritable);
            }
        }
    }
}
