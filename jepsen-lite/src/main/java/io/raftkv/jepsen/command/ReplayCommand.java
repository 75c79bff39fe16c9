package io.raftkv.jepsen.command;

import io.raftkv.jepsen.campaign.Outcome;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.internal.Runner;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code jepsen-lite replay}: repeats a saved run and checks that the same happens. */
@Command(
        name = "replay",
        description = "Repeats a saved run: the same events in the same order, unless the code has changed.",
        footerHeading = "%nExample: ",
        footer = "jepsen-lite replay report/run.json")
final class ReplayCommand extends Subcommand {

    @Parameters(paramLabel = "FILE", description = "the run.json written by run --report or shrink")
    private Path file = Path.of("");

    @Override
    public Integer call() {
        SavedRun saved = SavedRuns.read(file, command());
        long begin = System.nanoTime();
        ReplayableWorld world = SavedRuns.worldOf(saved.plan(), out()::println);
        TestResult result = Runner.run(world);
        var now = new Outcome(result);
        now.printSummary(out(), (System.nanoTime() - begin) / 1e9);
        out().println(
                        saved.hasHistory(result.history())
                                ? "history: the same, event by event (" + saved.events() + " events)"
                                : "history: different from the saved one (" + saved.events() + " events then, "
                                        + result.history().events().size() + " now): "
                                        + world.whyHistoriesDiffer());
        var then = new Outcome(
                new TestResult(saved.plan().spec(), saved.plan().schedule(), result.history(), saved.findings()));
        out().println(
                        then.word().equals(now.word())
                                ? "verdict: the same (" + now.word() + ")"
                                : "verdict: " + then.word() + " then, " + now.word() + " now");
        if (!result.isGood()) {
            now.explain(out());
        }
        return JepsenLite.exitCode(result.conclusion());
    }
}
