package io.raftkv.jepsen.campaign;

import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.node.Timing;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.run.internal.Runner;
import io.raftkv.jepsen.shrink.Shrinker;
import io.raftkv.jepsen.shrink.Shrunk;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;

/** Shrinks a run of the simulation or of programs, and writes the report of the smallest one. For one thread. */
public final class ReplayShrinking {

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(2);

    private final Worlds worlds;
    private final PrintWriter progress;
    private final Shrinker shrinker;
    private Duration lastLine = Duration.ZERO;

    // The worlds are kept, because programs may not do the same again.
    private World latest;
    private World smallest;

    /** Begins with a world that has been run, and its violation. No run begins after {@code within}. */
    public ReplayShrinking(
            ReplayableWorld failed, TestResult result, Worlds worlds, Duration within, PrintWriter progress) {
        this.worlds = failed.runTrace() instanceof NodeResult programs && programs.timing() == Timing.IN_STEP
                ? (plan, lines) -> NodeWorld.of(lines).hurrying().open(plan, () -> false)
                : worlds;
        this.progress = progress;
        this.latest = failed;
        this.smallest = failed;
        this.shrinker = new Shrinker(failed.plan(), result, this::run, within, System::nanoTime, this::accept);
    }

    /** See {@link Shrinker#failure}. */
    public String failure() {
        return shrinker.failure();
    }

    public Shrunk shrink() {
        return shrinker.shrink();
    }

    private TestResult run(Plan plan) {
        latest = worlds.open(plan, line -> {});
        return Runner.run(latest);
    }

    private void accept(Shrunk smaller) {
        smallest = latest;
        if (smaller.elapsed().minus(lastLine).compareTo(BETWEEN_LINES) >= 0) {
            lastLine = smaller.elapsed();
            progress.printf("%4d s, %d runs: %s%n", lastLine.toSeconds(), smaller.runs(), smaller.size());
        }
    }

    /** Writes the report of the result of {@link #shrink}, and returns the command that replays it. */
    public String write(Shrunk shrunk, Path directory) throws IOException {
        String again = SavedRun.replayLine(directory.resolve(RunDirectory.RUN_FILE));
        var saved = SavedRun.of(smallest.name(), shrunk.plan(), shrunk.result());
        progress.println("report: "
                + RunDirectory.write(
                        saved, shrunk.result(), again, ((ReplayableWorld) smallest).runTrace(), directory));
        return again;
    }
}
