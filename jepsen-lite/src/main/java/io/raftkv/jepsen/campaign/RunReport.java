package io.raftkv.jepsen.campaign;

import io.raftkv.jepsen.node.NodeResult;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.internal.ServerTraces;
import io.raftkv.jepsen.real.RealRun;
import io.raftkv.jepsen.real.Reproduction;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.report.internal.CiReport;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What {@code run} leaves behind: the files of the last run, and the commands that repeat it.
 *
 * @param schedule the file with its faults; null if the seed determines them
 * @param processFlags the flags for servers as processes, each after a space
 * @param directory for the files; null for none
 * @param serverLogs where each run of etcd-like servers leaves their output, in place of that of the run before
 * @param echo what is printed after each run of programs
 */
public record RunReport(
        PrintWriter out,
        PrintWriter err,
        @Nullable Path schedule,
        String processFlags,
        @Nullable Path directory,
        @Nullable Path serverLogs,
        Set<Echo> echo) {

    /** What programs have written. */
    public enum Echo {
        LOGS,
        MESSAGES
    }

    /** The subdirectory for the smallest run that failed. */
    public static final String SHRUNK = "shrunk";

    /** For the crashes and hangs of a search that are no proven violation. */
    public static final String UNCONFIRMED = "unconfirmed";

    /** For the other real runs of a search that have no verdict. */
    public static final String WARNINGS = "warnings";

    /** For the first violation of each kind, if a search goes on past them. */
    public static final String VIOLATIONS = "violations";

    /** For the output of a run that could not be finished, and so has no report. */
    public static final String ERROR_LOGS = "error-logs";

    public static final String LOGS = "logs";

    /** So that a row of a table fits into 120 columns. */
    private static final int WIDTH_OF_NAMES = 84;

    /** The report of another run. */
    RunReport in(Path other, @Nullable Path itsSchedule) {
        return new RunReport(out, err, itsSchedule, processFlags, other, serverLogs, echo);
    }

    private void copyServerLogs(Path to) throws IOException {
        if (serverLogs != null && !serverLogs.equals(to) && Files.isDirectory(serverLogs)) {
            copyLogs(serverLogs, to);
        }
    }

    private static void copyLogs(Path from, Path to) throws IOException {
        TempDirectory.deleteEarlierLogs(Files.createDirectories(to));
        try (var files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    void printOutputOfPrograms(World world) {
        if (!echo.isEmpty()
                && world instanceof ReplayableWorld done
                && done.runTrace() instanceof NodeResult programs) {
            if (echo.contains(Echo.LOGS)) {
                programs.logs().forEach((node, log) -> log.lines().forEach(line -> err.println(node + ": " + line)));
            }
            if (echo.contains(Echo.MESSAGES)) {
                programs.messageLines().forEach(out::println);
            }
        }
    }

    /** Prints the verdict of a run, and for real servers which faults took effect. */
    void print(FinishedRun run, boolean isOfSearch) {
        var outcome = new Outcome(run.result());
        outcome.printSummary(out, run.seconds());
        if (run.world() instanceof RealRun real) {
            out.println("  " + real.faultSummary());
            run.availability().ifPresent(times -> out.println("  " + times));
        }
        if (isOfSearch && !run.result().isViolated()) {
            // Indented, because a line that begins with "unknown:" would look like the verdict of the search.
            run.doubts()
                    .forEach(finding -> out.println(
                            "  " + finding.check() + ": " + finding.verdict().explanation()));
            err.println("  " + again(run.world()));
        }
    }

    /** Prints a line for each label, with the number of its names and those that fit. Programs read the verdict instead. */
    void printTable(Map<String, List<String>> rows) {
        err.println();
        rows.forEach((label, names) -> {
            int shown = names.size();
            while (shown > 1 && String.join(", ", names.subList(0, shown)).length() > WIDTH_OF_NAMES) {
                shown--;
            }
            String rest = shown == names.size() ? "" : " and " + (names.size() - shown) + " more";
            err.println(String.format(
                            Locale.ROOT,
                            "  %-15s %3d  %s%s",
                            label,
                            names.size(),
                            String.join(", ", names.subList(0, shown)),
                            rest)
                    .stripTrailing());
        });
        err.println();
    }

    /** Explains the last run, and writes its files if a directory was given. */
    void conclude(FinishedRun run) throws IOException {
        TestResult result = run.result();
        if (!result.isGood()) {
            new Outcome(result).explain(out);
        } else if (Set.of(SavedRun.NODES, "process").contains(run.world().name())) {
            result.findings()
                    .forEach(finding -> out.println("good: " + finding.check() + ": "
                            + finding.verdict().explanation()));
        }
        if (run.world() instanceof ReplayableWorld replayable) {
            replayable.notes().forEach(out::println);
        }
        write(run);
        if (!result.isGood()) {
            sayHowToRepeat(run.world(), result);
        }
    }

    /** Keeps a crash or a hang, even without a directory, because it may never come again. Returns a line for the summary. */
    String keepIncident(FinishedRun run) {
        return keep(run, UNCONFIRMED) + ": " + run.reason();
    }

    /** The same for a run without a verdict, but only if a directory was given. */
    Optional<String> keepUndecided(FinishedRun run) {
        return directory == null ? Optional.empty() : Optional.of(keep(run, WARNINGS));
    }

    /** The same for the first violation of its kind in a search that goes on. */
    Optional<String> keepViolation(FinishedRun run) {
        return directory == null ? Optional.empty() : Optional.of(keep(run, VIOLATIONS));
    }

    private String keep(FinishedRun run, String group) {
        long seed = run.result().spec().seed();
        try {
            Path parent =
                    directory == null ? Files.createTempDirectory("jepsen-" + group + "-") : directory.resolve(group);
            Path own = parent.resolve("seed-" + seed);
            for (int number = 2; Files.exists(own); number++) {
                own = parent.resolve("seed-" + seed + "-" + number);
            }
            in(own, schedule).write(run);
            return "seed " + seed + " is kept with its logs in " + own;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes the files for CI if a directory was given. */
    void save(CiReport ci) {
        try {
            if (directory != null) {
                ci.writeTo(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same at the end, when the summary is also added to the page of a job on GitHub. */
    void publish(CiReport ci) {
        save(ci);
        String page = System.getenv().getOrDefault("GITHUB_STEP_SUMMARY", "");
        try {
            if (!page.isEmpty()) {
                Files.writeString(Path.of(page), ci.summary(), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
        } catch (IOException unwritable) {
            err.println("cannot add the summary to " + page + ", which GITHUB_STEP_SUMMARY names: " + unwritable);
        }
    }

    /** Writes the files of a run if a directory was given. */
    void write(FinishedRun run) throws IOException {
        if (directory != null) {
            World world = run.world();
            TestResult result = run.result();
            if (run.hasProcesses()) {
                copyServerLogs(directory.resolve(LOGS));
            }
            var traces = new ServerTraces(directory.resolve(LOGS));
            RunTrace runTrace = world instanceof ReplayableWorld replayable
                    ? replayable.runTrace()
                    : world instanceof RunTrace own && !own.logs().isEmpty()
                            ? own
                            : run.hasProcesses() ? traces : RunTrace.NONE;
            var saved = SavedRun.of(world.name(), world.plan(), result);
            Map<String, String> facts =
                    world instanceof RealRun real ? Reproduction.write(real, processFlags, directory) : Map.of();
            Path page = RunDirectory.write(saved, result, again(world), runTrace, facts, directory);
            err.println("report: " + page + ", with history.jsonl, schedule.txt and run.json beside it");
            if (!result.isViolated()) {
                traces.delete(); // they are large
            }
        }
    }

    /** Writes only the logs of a run, to a subdirectory. Does not throw, because the reason for that is more important. */
    void writeLogs(String subdirectory, RunTrace run) {
        if (directory != null
                && (!run.logs().values().stream().allMatch(String::isBlank)
                        || (serverLogs != null && !serverLogs.startsWith(directory)))) {
            Path logs = directory.resolve(subdirectory);
            try {
                RunDirectory.writeLogs(run.logs(), logs);
                copyServerLogs(logs);
                err.println("the output of the servers and clients is in " + logs);
            } catch (IOException e) {
                err.println("cannot write the output of the servers to " + logs + ": " + FileTrouble.reason(e));
            }
        }
    }

    /** Makes a run whose servers' logs are discarded, so that those of the run before stay. */
    FinishedRun preservingServerLogs(Supplier<FinishedRun> run) {
        if (serverLogs == null || !Files.isDirectory(serverLogs)) {
            return run.get();
        }
        try (var saved = TempDirectory.open()) {
            Path copy = saved.path().resolve("logs");
            copyLogs(serverLogs, copy);
            try {
                return run.get();
            } finally {
                copyLogs(copy, serverLogs);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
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
