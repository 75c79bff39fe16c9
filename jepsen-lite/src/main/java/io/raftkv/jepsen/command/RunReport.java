package io.raftkv.jepsen.command;

import io.raftkv.jepsen.process.ServerTraces;
import io.raftkv.jepsen.report.Retelling;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.Build;
import io.raftkv.jepsen.sim.SimulatedWorld;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What {@code run} leaves behind: the files of the last run, and the commands that repeat it.
 *
 * @param world where it ran
 * @param schedule the file with its faults; null if the seed determines them
 * @param processFlags the flags for servers as processes, each after a space
 * @param directory for the files; null for none
 */
record RunReport(
        PrintWriter out,
        PrintWriter err,
        String world,
        @Nullable Path schedule,
        String processFlags,
        @Nullable Path directory) {

    private static final String LOGS = "logs";

    private boolean isSimulated() {
        return world.equals(SavedRun.SIMULATION);
    }

    /** The same for a run in another world. */
    RunReport in(String otherWorld) {
        return new RunReport(out, err, otherWorld, schedule, processFlags, directory);
    }

    /** The directory for the output of the servers; null to discard it. */
    @Nullable
    Path logs() {
        return directory == null ? null : directory.resolve(LOGS);
    }

    /** Writes the files, if a directory was given. */
    void write(TestResult result) throws IOException {
        if (directory == null) {
            return;
        }
        var traces = new ServerTraces(directory.resolve(LOGS));
        write(result, isSimulated() ? SimulatedWorld.retelling(planOf(result), Build.CORRECT) : traces);
        if (!result.isViolated()) {
            traces.delete(); // they are large
        }
    }

    /** The same for a run whose messages have been kept. */
    void write(TestResult result, Retelling retelling) throws IOException {
        if (directory != null) {
            var saved = SavedRun.of(world, planOf(result), result);
            Path page = RunDirectory.write(saved, result, again(result), retelling, directory);
            err.println("report: " + page + ", with history.jsonl, schedule.txt and run.json beside it");
        }
    }

    private static Plan planOf(TestResult result) {
        return Plan.of(result.spec(), result.schedule());
    }

    /** After a search that found nothing to report, so that nobody takes an earlier violation for a new one. */
    void warnOfOlderFiles() {
        if (directory != null && Files.exists(directory.resolve(RunDirectory.RUN_FILE))) {
            err.println("the report in " + directory + " is that of an earlier run");
        }
    }

    void sayHowToRepeat(TestResult result) {
        out.println("again: " + again(result));
        if (directory != null && (isSimulated() || world.equals(SavedRun.NODES))) {
            Path file = directory.resolve(RunDirectory.RUN_FILE);
            out.println("replay: " + SavedRun.replayLine(file));
            if (result.isViolated()) {
                out.println("shrink: " + SavedRun.shrinkLine(file));
            }
        }
    }

    /** The command line that repeats the run. */
    private String again(TestResult result) {
        TestSpec spec = result.spec();
        return (schedule == null ? spec.commandLine(world) : spec.commandLine(world, schedule)) + processFlags;
    }
}
