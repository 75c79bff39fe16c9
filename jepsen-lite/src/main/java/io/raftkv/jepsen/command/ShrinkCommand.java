package io.raftkv.jepsen.command;

import io.raftkv.jepsen.campaign.Outcome;
import io.raftkv.jepsen.campaign.ReplayShrinking;
import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.internal.Runner;
import io.raftkv.jepsen.shrink.Shrunk;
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

    @Override
    @SuppressWarnings("try") // the lock is only held
    public Integer call() throws IOException {
        SavedRun saved = SavedRuns.read(file, command());
        ReplayableWorld world = SavedRuns.worldOf(saved.plan(), line -> {});
        TestResult failed = Runner.run(world);
        if (world.runTrace() instanceof NodeResult programs) {
            out().println("timing: " + programs.timing());
        }
        if (!failed.isViolated()) {
            var outcome = new Outcome(failed);
            out().println("nothing to shrink: this run breaks no promise with the current code, its verdict is "
                    + outcome.word());
            return JepsenLite.exitCode(failed.conclusion());
        }
        Path directory = report == null ? file.resolveSibling("shrunk") : report;
        try (var _ = reserve(directory)) {
            var shrinking = new ReplayShrinking(world, failed, SavedRuns::worldOf, within, err());
            out().println("replay: " + shrinking.write(shrink(shrinking, saved, failed), directory));
        }
        return JepsenLite.VIOLATION;
    }

    private Shrunk shrink(ReplayShrinking shrinker, SavedRun saved, TestResult failed) {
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

    private String ending(Shrunk shrunk) {
        return switch (shrunk.ending()) {
            case NOTHING_LEFT_OUT -> "; nothing more can be left out";
            case OUT_OF_TIME, NOT_YET -> "; out of time, a longer --within may find a smaller run";
        };
    }
}
