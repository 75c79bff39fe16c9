package io.raftkv.server.diagnose;

import io.raftkv.client.internal.Finding;
import io.raftkv.client.internal.Problem;
import io.raftkv.client.internal.Report;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kvutl diagnose}. */
@Command(
        name = "diagnose",
        description = "Says what is wrong with data directories and logs, and which member is the best to recover from."
                + " Exits with 0 if nothing is wrong. Changes none of the files.")
public final class DiagnoseFilesCommand implements Callable<Integer> {
    private static final Path STANDARD_INPUT = Path.of("-");

    private final PrintStream out;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "The data directory of a server that is not running, or a copy. May be repeated.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--log",
            paramLabel = "FILE",
            description = "The log of one server, - for standard input. May be repeated.")
    private List<Path> logs = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "text or json. Default: text")
    private Report.Output output = Report.Output.TEXT;

    /** A command that prints its report to {@code out}. */
    public DiagnoseFilesCommand(PrintStream out) {
        this.out = out;
    }

    @Override
    public Integer call() {
        if (directories.isEmpty() && logs.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "name a --data-dir or a --log; for a running cluster, use 'kvctl diagnose'");
        }
        var findings = new ArrayList<Finding>();
        logs.forEach(log -> findings.addAll(read(log)));
        findings.addAll(DirectoryFindings.judge(directories.stream()
                .distinct()
                .map(path -> new DirectoryReader(path).read())
                .toList()));
        var subject = Stream.concat(
                        directories.stream().map(Path::toString), logs.stream().map(DiagnoseFilesCommand::name))
                .collect(Collectors.joining(", "));
        return new Report(subject, findings).print(output, out);
    }

    private static List<Finding> read(Path file) {
        var log = new ServerLog(name(file));
        // Unlike Files.lines, this accepts bytes that are not UTF-8.
        try (var lines = new BufferedReader(new InputStreamReader(
                file.equals(STANDARD_INPUT) ? System.in : Files.newInputStream(file), StandardCharsets.UTF_8))) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                log.read(line);
            }
            return log.findings();
        } catch (IOException e) {
            return List.of(new Finding(
                    Problem.NO_ANSWER, name(file) + " cannot be read: " + FileTrouble.reason(e), "check --log"));
        }
    }

    private static String name(Path log) {
        return log.equals(STANDARD_INPUT) ? "this log" : log.toString();
    }
}
