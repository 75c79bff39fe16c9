package io.raftkv.jepsen.command;

import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.node.Timing;
import io.raftkv.jepsen.report.Retelling;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.shrink.Shrinker;
import io.raftkv.jepsen.shrink.Shrunk;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code jepsen-lite shrink}: finds the smallest run that fails in the same way as a saved one. */
@Command(
        name = "shrink",
        description =
                "Makes a failing run smaller as long as the same check fails: fewer faults, operations, clients, servers,"
                        + " less time.",
        footerHeading = "%nExample: ",
        footer = "jepsen-lite shrink report/run.json --within 5m")
final class ShrinkCommand extends Subcommand {

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(2);

    @Parameters(paramLabel = "FILE", description = "the run.json of a run that failed")
    private Path file = Path.of("");

    @Option(
            names = "--within",
            defaultValue = "60s",
            paramLabel = "TIME",
            description = "no run begins after this time (default: ${DEFAULT-VALUE})")
    private Duration within = Duration.ZERO;

    @Option(
            names = "--report",
            paramLabel = "DIR",
            description = "directory for the smallest run and its page (default: shrunk beside FILE)")
    private @Nullable Path report;

    private Duration lastLine = Duration.ZERO;

    // What programs did is kept, because they may not do it again.
    private NodeWorld programs = NodeWorld.of(line -> {});
    private @Nullable NodeResult ofLatest;
    private @Nullable NodeResult ofSmallest;

    @Override
    @SuppressWarnings("try") // the lock is only held
    public Integer call() throws IOException {
        SavedRun saved = SavedRuns.read(file, command());
        TestResult failed = run(saved.plan());
        if (!failed.isViolated()) {
            var outcome = new Outcome(failed);
            out().println("nothing to shrink: this run breaks no promise with the current code, its verdict is "
                    + outcome.word());
            return outcome.exitCode();
        }
        Path directory = report == null ? file.resolveSibling("shrunk") : report;
        try (var unused = reserve(directory)) {
            write(saved.world(), shrink(saved, failed), directory);
        }
        return JepsenLite.VIOLATION;
    }

    private Shrunk shrink(SavedRun saved, TestResult failed) {
        var shrinker = new Shrinker(saved.plan(), failed, this::run, within, System::nanoTime, this::progress);
        out().println("before: " + Shrunk.sizeOf(saved.plan(), failed));
        out().println("fails: " + shrinker.failure());
        Shrunk shrunk = shrinker.shrink();
        out().println("after: " + shrunk.size() + "; " + shrunk.runs() + " runs in "
                + shrunk.elapsed().toMillis() / 1e3 + " s" + ending(shrunk));
        if (shrunk.hasNoOperations()) {
            out().println(
                            "no client operation is needed: what the servers do by themselves (elect leaders, replicate, start again)"
                                    + " and the faults below are enough");
        }
        new Outcome(shrunk.result()).explain(out());
        return shrunk;
    }

    private TestResult run(Plan plan) {
        if (plan.spec().program() == null) {
            return SimulatedWorld.run(plan, Build.CORRECT);
        }
        var latest = programs.run(plan);
        if (ofLatest == null) {
            out().println("timing: " + latest.timing());
            programs = latest.timing() == Timing.IN_STEP ? programs.hurrying() : programs;
            ofSmallest = latest;
        }
        ofLatest = latest;
        return latest.result();
    }

    private void progress(Shrunk smaller) {
        ofSmallest = ofLatest;
        if (smaller.elapsed().minus(lastLine).compareTo(BETWEEN_LINES) >= 0) {
            lastLine = smaller.elapsed();
            err().printf("%4d s, %d runs: %s%n", lastLine.toSeconds(), smaller.runs(), smaller.size());
        }
    }

    private String ending(Shrunk shrunk) {
        return switch (shrunk.ending()) {
            case NOTHING_LEFT_OUT -> "; nothing more can be left out";
            case OUT_OF_TIME, NOT_YET -> "; out of time, a longer --within may find a smaller run";
        };
    }

    private void write(String world, Shrunk shrunk, Path directory) throws IOException {
        String again = SavedRun.replayLine(directory.resolve(RunDirectory.RUN_FILE));
        var smallest = SavedRun.of(world, shrunk.plan(), shrunk.result());
        Retelling retelling = ofSmallest == null ? SimulatedWorld.retelling(shrunk.plan(), Build.CORRECT) : ofSmallest;
        Path page = RunDirectory.write(smallest, shrunk.result(), again, retelling, directory);
        out().println("replay: " + again);
        err().println("report: " + page);
    }
}
