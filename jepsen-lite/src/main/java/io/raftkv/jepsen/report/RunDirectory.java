package io.raftkv.jepsen.report;

import io.raftkv.jepsen.history.HistoryFormat;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.report.internal.HtmlReport;
import io.raftkv.jepsen.report.internal.ServerRecording;
import io.raftkv.jepsen.report.internal.StoreViolation;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.RunFile;
import io.raftkv.jepsen.workload.KeyVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Writes the files of a run: {@code index.html}, for a violation {@code servers.html}, the history as {@code
 * history.jsonl}, the faults as {@code schedule.txt}, and everything needed to repeat the run as {@code run.json}.
 */
public final class RunDirectory {

    /** Name of the {@link RunFile}. */
    public static final String RUN_FILE = "run.json";

    private RunDirectory() {}

    /**
     * Writes all files and replaces existing ones.
     *
     * @param saved the run
     * @param result its result
     * @param again the command that repeats the run
     * @param runTrace returns what the servers did; called only for a violation
     * @param directory for the files; created if it does not exist
     * @return the page
     * @throws IOException if a file cannot be written
     */
    public static Path write(SavedRun saved, TestResult result, String again, RunTrace runTrace, Path directory)
            throws IOException {
        return write(saved, result, again, runTrace, Map.of(), directory);
    }

    /** The same with more rows for the page's table of the configuration. */
    public static Path write(
            SavedRun saved,
            TestResult result,
            String again,
            RunTrace runTrace,
            Map<String, String> facts,
            Path directory)
            throws IOException {
        Files.createDirectories(directory);
        RunFile.write(saved, directory.resolve(RUN_FILE));
        return write(
                inputOf(saved, result, again, runTrace, facts, directory.resolve(RUN_FILE)),
                result.schedule(),
                directory);
    }

    /** Writes the same files except {@code run.json}, for a run that is not a {@link SavedRun}. */
    public static Path write(ReportInput input, Schedule schedule, Path directory) throws IOException {
        Files.createDirectories(directory);
        HistoryFormat.JSONL.write(input.history(), directory.resolve("history.jsonl"));
        Files.writeString(directory.resolve("schedule.txt"), schedule + System.lineSeparator());
        writeLogs(input.logs(), directory.resolve("logs"));
        return HtmlReport.write(input, directory);
    }

    /** Writes each log as {@code NAME.log}, and creates the directory if there is any. */
    public static void writeLogs(Map<String, String> logs, Path directory) throws IOException {
        for (var log : logs.entrySet()) {
            Files.writeString(Files.createDirectories(directory).resolve(log.getKey() + ".log"), log.getValue());
        }
    }

    private static ReportInput inputOf(
            SavedRun saved, TestResult result, String again, RunTrace runTrace, Map<String, String> facts, Path file) {
        Map<String, String> configuration = configuration(saved);
        configuration.putAll(facts);
        var program = result.spec().program();
        String title = (program != null && saved.world().equals(SavedRun.SYSTEM)
                        ? systemName(Path.of(program.command().getFirst())) + ": "
                        : "")
                + result.spec().workload()
                + (result.spec().sequence().isEmpty() ? " under " + saved.plan().faults() : "");
        KeyVersions versions = StoreViolation.versions(result.findings(), result.history(), runTrace);
        return new ReportInput(
                title,
                result.findings().stream().map(Finding::of).toList(),
                configuration,
                again,
                furtherCommands(saved, result, again, file),
                result.history(),
                versions.isEmpty()
                        ? MessageDiagram.of(result.findings(), result.history(), runTrace)
                        : MessageDiagram.NONE,
                ServerRecording.of(title, result.findings(), result.history(), runTrace),
                runTrace.logs(),
                versions);
    }

    /** Further commands for the {@code run.json} beside the page, which may have been moved. */
    private static Map<String, String> furtherCommands(SavedRun saved, TestResult result, String again, Path file) {
        var commands = new LinkedHashMap<String, String>();
        if (saved.isRepeatable()) {
            commands.put(
                    "Replay it from the run.json beside this page, and see whether it goes the same way, event by"
                            + " event",
                    SavedRun.replayLine(file));
            if (result.isViolated()) {
                commands.put(
                        "Shrink it to the smallest run that fails in the same way, with a page of its own",
                        SavedRun.shrinkLine(file));
            }
        }
        // The page already shows this command.
        commands.values().remove(again);
        return commands;
    }

    private static Map<String, String> configuration(SavedRun saved) {
        TestSpec spec = saved.plan().spec();
        var configuration = new LinkedHashMap<String, String>();
        configuration.put("world", saved.world());
        if (spec.program() != null) {
            configuration.put("program", spec.servers(saved.world()));
        }
        configuration.put("workload", spec.workload());
        if (spec.sequence().isEmpty()) {
            configuration.put("nemesis", spec.nemesis());
            configuration.put("nodes", Integer.toString(spec.nodes()));
            configuration.put("clients", Integer.toString(spec.clients()));
            configuration.put("rate", spec.rate() + "/s");
            configuration.put("time", spec.time().toMillis() / 1e3 + " s");
        }
        configuration.put("seed", Long.toString(spec.seed()));
        configuration.put("Java", Runtime.version().toString());
        return configuration;
    }

    /** Most files are called {@code system.yaml}, so their directory names the system. */
    private static String systemName(Path file) {
        Path whole = file.toAbsolutePath().normalize();
        return whole.subpath(Math.max(0, whole.getNameCount() - 2), whole.getNameCount())
                .toString();
    }
}
