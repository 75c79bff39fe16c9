package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.report.MessageDiagram;
import io.raftkv.jepsen.report.ReportInput;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.report.internal.ServerRecording;
import io.raftkv.jepsen.workload.KeyVersions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Describes the failure of a seed: the findings, the command that reproduces it, and the location of the report. */
final class Failure {

    private static final Path REPORTS = Path.of("target", "jepsen-lite");
    private static final int MAX_STEPS_TOLD = 20;

    private final ClusterTest settings;
    private final long seed;
    private final Function<Variant, RunTrace> runTraces;
    private final String className;
    private final String methodName;
    private final Path directory;

    /**
     * Creates the description for one seed.
     *
     * @param runTraces returns the messages between the servers in a variant of the test
     */
    Failure(ClusterTest settings, long seed, ExtensionContext context, Function<Variant, RunTrace> runTraces) {
        this.runTraces = runTraces;
        this.settings = settings;
        this.seed = seed;
        String name = context.getRequiredTestClass().getName();
        this.className = name.substring(name.lastIndexOf('.') + 1);
        this.methodName = context.getRequiredTestMethod().getName();
        this.directory = context.getConfigurationParameter("raftkv.jepsen.reports")
                .map(Path::of)
                .orElse(REPORTS)
                .resolve(className + "." + methodName);
    }

    /** The directory for all files about the test. */
    Path directory() {
        return directory;
    }

    /**
     * Creates the error.
     *
     * @param smallest the result of the smallest run that fails too; the same as {@code whole} if there is no smaller
     *     one
     */
    AssertionError of(Judgement whole, Judgement smallest, @Nullable Throwable cause) {
        var message = new StringBuilder();
        message.append("seed ").append(seed).append(": ");
        message.append(whole.violations().isEmpty() ? Conclusion.UNKNOWN : Conclusion.VIOLATION);
        message.append('\n');
        message.append(smallest.explanation()).append('\n');
        var steps = smallest.schedule().steps();
        message.append(steps.isEmpty() ? "faults: none\n" : "faults:\n");
        steps.stream()
                .limit(MAX_STEPS_TOLD)
                .forEach(step -> message.append("  ").append(step).append('\n'));
        if (steps.size() > MAX_STEPS_TOLD) {
            message.append("  and ").append(steps.size() - MAX_STEPS_TOLD).append(" more\n");
        }
        message.append("again: ").append(again()).append('\n');
        message.append("report: ").append(report(whole, directory, ""));
        if (!smallest.equals(whole)) {
            message.append("\nsmallest: ").append(report(smallest, directory.resolve("shrunk"), ", shrunk"));
            message.append(", with ")
                    .append(size(smallest))
                    .append("; before: ")
                    .append(size(whole));
        }
        return new AssertionError(message.toString(), cause);
    }

    private static String size(Judgement judgement) {
        return judgement.history().operations().size() + " operations and "
                + judgement.schedule().steps().size() + " steps of faults";
    }

    private String report(Judgement judgement, Path directory, String suffix) {
        try {
            return RunDirectory.write(input(judgement, suffix), judgement.schedule(), directory)
                    .toString();
        } catch (IOException e) {
            return "none, because it cannot be written: " + e;
        }
    }

    private String again() {
        // The shell would expand the $ of a nested class.
        String quote = className.indexOf('$') < 0 ? "" : "'";
        return "mvn test " + quote + "-Dtest=" + className + "#" + methodName + quote + " -D" + Seeds.ONE + "=" + seed;
    }

    private ReportInput input(Judgement judgement, String suffix) {
        String title = className + "." + methodName + ", seed " + seed + suffix;
        RunTrace runTrace = runTraces.apply(judgement.variant());
        return new ReportInput(
                title,
                judgement.findings().stream().map(Finding::of).toList(),
                configuration(),
                again(),
                Map.of(),
                judgement.history(),
                MessageDiagram.of(judgement.findings(), judgement.history(), runTrace),
                ServerRecording.of(title, judgement.findings(), judgement.history(), runTrace),
                Map.of(),
                KeyVersions.NONE);
    }

    private Map<String, String> configuration() {
        var configuration = new LinkedHashMap<String, String>();
        configuration.put("world", settings.world().toString());
        configuration.put("test", className + "#" + methodName);
        configuration.put("nodes", Integer.toString(settings.nodes()));
        configuration.put("clients", Integer.toString(settings.clients()));
        configuration.put("rate", settings.rate() + "/s");
        configuration.put("seed", Long.toString(seed));
        configuration.put("Java", Runtime.version().toString());
        return configuration;
    }
}
