package io.raftkv.jepsen.command;

import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.ServerTraces;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.report.Retelling;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.run.Runner;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.raft.storage.FileTrouble;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * What {@code run} leaves behind: the files of the last run, and the commands that repeat it.
 *
 * @param schedule the file with its faults; null if the seed determines them
 * @param processFlags the flags for servers as processes, each after a space
 * @param directory for the files; null for none
 * @param printsLogs whether what the servers have logged is printed after each run
 */
record RunReport(
        PrintWriter out,
        PrintWriter err,
        @Nullable Path schedule,
        String processFlags,
        @Nullable Path directory,
        boolean printsLogs) {

    private static final String LOGS = "logs";

    /** The report of another run, in a subdirectory. */
    RunReport in(String subdirectory, @Nullable Path itsSchedule) {
        return new RunReport(
                out, err, itsSchedule, processFlags, directory == null ? null : directory.resolve(subdirectory), false);
    }

    /** The directory for the output of the servers; null to discard it. */
    @Nullable
    Path logs() {
        return directory == null ? null : directory.resolve(LOGS);
    }

    /** The same during a search. A failed run may turn out not to count, and must then leave an older report as it is. */
    @Nullable
    Path logsOfSearch() {
        return directory == null ? null : directory.resolve("unconfirmed-logs");
    }

    /** Makes the output that a search has kept a part of the report. */
    void confirmLogsOfSearch() throws IOException {
        Path from = logsOfSearch();
        Path to = logs();
        if (from != null && to != null && Files.isDirectory(from)) {
            TempDirectory.deleteEarlierLogs(Files.createDirectories(to));
            try (var files = Files.list(from)) {
                for (Path file : files.toList()) {
                    Files.move(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
                }
            }
            Files.delete(from);
        }
    }

    /** Runs the plan of a world. */
    TestResult run(World world) {
        TestResult result = Runner.run(world);
        if (printsLogs && world instanceof ReplayableWorld replayable) {
            replayable
                    .retelling()
                    .logs()
                    .forEach((node, log) -> log.lines().forEach(line -> err.println(node + ": " + line)));
        }
        return result;
    }

    /** Explains the last run unless it is good, writes its files if a directory was given, and returns the exit code. */
    int conclude(World world, TestResult result) throws IOException {
        var outcome = new Outcome(result);
        if (!result.isGood()) {
            outcome.explain(out);
        }
        if (world instanceof ReplayableWorld replayable) {
            replayable.notes().forEach(out::println);
        }
        write(world, result);
        if (!result.isGood()) {
            sayHowToRepeat(world, result);
        }
        return outcome.exitCode();
    }

    /** Writes the files of a run if a directory was given. */
    void write(World world, TestResult result) throws IOException {
        if (directory != null) {
            var traces = new ServerTraces(directory.resolve(LOGS));
            Retelling retelling = world instanceof ReplayableWorld replayable
                    ? replayable.retelling()
                    : world instanceof Retelling own && !own.logs().isEmpty() ? own : traces;
            var saved = SavedRun.of(world.name(), world.plan(), result);
            Path page = RunDirectory.write(saved, result, again(world), retelling, directory);
            err.println("report: " + page + ", with history.jsonl, schedule.txt and run.json beside it");
            if (!result.isViolated()) {
                traces.delete(); // they are large
            }
        }
    }

    /** Writes only the logs of a run, to a subdirectory. Does not throw, because the reason for that is more important. */
    void writeLogs(String subdirectory, Retelling run) {
        if (directory != null && !run.logs().values().stream().allMatch(String::isBlank)) {
            Path logs = directory.resolve(subdirectory);
            try {
                RunDirectory.writeLogs(run.logs(), logs);
                err.println("the output of the servers and clients is in " + logs);
            } catch (IOException e) {
                err.println("cannot write the output of the servers to " + logs + ": " + FileTrouble.reason(e));
            }
        }
    }

    /** After a command that had nothing to report, so that nobody takes an earlier verdict for a new one. */
    void warnOfOlderFiles() {
        if (directory != null && Files.exists(directory.resolve(RunDirectory.RUN_FILE))) {
            err.println("the report in " + directory + " is that of an earlier run");
        }
    }

    private void sayHowToRepeat(World world, TestResult result) {
        out.println("again: " + again(world));
        if (directory != null && world instanceof ReplayableWorld) {
            Path file = directory.resolve(RunDirectory.RUN_FILE);
            out.println("replay: " + SavedRun.replayLine(file));
            if (result.isViolated()) {
                out.println("shrink: " + SavedRun.shrinkLine(file));
            }
        }
    }

    /** The command line that repeats the run. */
    String again(World world) {
        TestSpec spec = world.plan().spec();
        return (schedule == null ? spec.commandLine(world.name()) : spec.commandLine(world.name(), schedule))
                + processFlags;
    }
}
