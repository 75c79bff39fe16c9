package io.raftkv.raft.scenario.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.common.StandardOutput;
import io.raftkv.raft.node.JsonTrace;
import io.raftkv.raft.playback.ExplorerPage;
import io.raftkv.raft.scenario.Audience;
import io.raftkv.raft.scenario.Event;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.scenario.transcript.Paint;
import io.raftkv.raft.scenario.transcript.ScenarioRecording;
import io.raftkv.raft.scenario.transcript.Transcript;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ParameterException;

/** The command {@code bin/scenario}: plays scenarios and prints their transcripts. */
public final class ScenarioCommand {

    private static final int WELL = 0;
    private static final int FAILED = 1;
    private static final int NOT_UNDERSTOOD = 2;

    private final List<Scenario> scenarios;
    private final PrintStream out;
    private final PrintStream err;
    private final InputStream in;
    private final Paint paintOnTerminal;

    /**
     * Creates the command.
     *
     * @param in where the reader presses Enter
     * @param paintOnTerminal the colours for {@code --color auto}
     */
    ScenarioCommand(List<Scenario> scenarios, PrintStream out, PrintStream err, InputStream in, Paint paintOnTerminal) {
        this.scenarios = scenarios;
        this.out = out;
        this.err = err;
        this.in = in;
        this.paintOnTerminal = paintOnTerminal;
    }

    /**
     * Runs the command and ends the process. The exit code is 0 if every scenario succeeded, 1 if one failed or the
     * output was lost, and 2 if the command line is invalid.
     */
    public static void main(String[] arguments) {
        // UTF-8 whatever the locale says, because the diagrams need it and nearly every terminal supports it.
        var out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, UTF_8);
        var err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
        var command = new ScenarioCommand(Catalogue.scenarios(), out, err, System.in, paintOnTerminal());
        System.exit(StandardOutput.checked("scenario", out, command.run(List.of(arguments))));
    }

    /** The start script selects the JDK's own console, which is null without a terminal. */
    @SuppressWarnings("SystemConsoleNull")
    private static Paint paintOnTerminal() {
        return System.console() == null ? Paint.NONE : Paint.ANSI;
    }

    int run(List<String> arguments) {
        ScenarioOptions line;
        try {
            line = ScenarioOptions.parse(arguments);
        } catch (ParameterException e) {
            err.println("scenario: " + ScenarioOptions.reason(e) + "; see scenario --help");
            return NOT_UNDERSTOOD;
        }
        return switch (line.what()) {
            case "" -> {
                out.print(ScenarioOptions.usage());
                yield WELL;
            }
            case "list" -> list();
            case "all" -> {
                if (line.output() != ScenarioOptions.Output.TRANSCRIPT) {
                    err.println("scenario: 'all' prints only the outcomes; name one scenario for other output");
                }
                yield playAll(line.seed());
            }
            default -> playOne(line);
        };
    }

    private int list() {
        int longest = longestName();
        for (Scenario scenario : scenarios) {
            var lesson = scenario.lesson();
            out.printf(Locale.ROOT, "%-" + longest + "s  %-18s  %s%n", lesson.name(), lesson.source(), lesson.title());
        }
        return WELL;
    }

    private int longestName() {
        return scenarios.stream()
                .mapToInt(scenario -> scenario.lesson().name().length())
                .max()
                .orElse(1);
    }

    private int playAll(long seed) {
        int longest = longestName();
        int failures = 0;
        for (Scenario scenario : scenarios) {
            var lesson = scenario.lesson();
            String outcome = outcomeOf(scenario, seed);
            failures += outcome.isEmpty() ? 0 : 1;
            out.printf(
                    Locale.ROOT,
                    "%s  %-" + longest + "s  %s%n",
                    outcome.isEmpty() ? "✓" : "✗",
                    lesson.name(),
                    outcome.isEmpty() ? lesson.title() : outcome);
            if (failures == 1 && !outcome.isEmpty()) {
                out.println("   " + pageOf(scenario, seed));
            }
        }
        out.printf(Locale.ROOT, "%n%d scenarios, %d failed, seed %d%n", scenarios.size(), failures, seed);
        return failures == 0 ? WELL : FAILED;
    }

    private static String pageOf(Scenario failing, long seed) {
        return ExplorerPage.offer(ScenarioRecording.of(failing, seed, failure -> {}));
    }

    /** The reason for the failure, empty if the scenario succeeded. */
    private static String outcomeOf(Scenario scenario, long seed) {
        try {
            Stage.play(scenario, seed, Audience.NOBODY);
            return "";
        } catch (RuntimeException | Error e) { // a failure of one scenario must not prevent the others from running
            return String.valueOf(e.getMessage());
        }
    }

    private int playOne(ScenarioOptions line) {
        for (Scenario scenario : scenarios) {
            if (scenario.lesson().name().equals(line.what())) {
                return play(scenario, line);
            }
        }
        List<String> similar = SimilarNames.to(
                line.what(), scenarios.stream().map(Scenario::lesson).toList());
        String hint = similar.isEmpty()
                ? "run 'scenario list' to see all"
                : "did you mean " + String.join(" or ", similar) + "?";
        err.println("scenario: unknown scenario " + line.what() + "; " + hint);
        return NOT_UNDERSTOOD;
    }

    private int play(Scenario scenario, ScenarioOptions line) {
        try {
            if (line.output() == ScenarioOptions.Output.JSON) {
                var trace = new JsonTrace(out);
                Stage.play(scenario, line.seed(), event -> {
                    if (event instanceof Event.Stepped stepped) {
                        trace.stepped(stepped.step());
                    }
                });
            } else if (line.output() == ScenarioOptions.Output.RECORDING) {
                out.print(ScenarioRecording.of(scenario, line.seed()));
            } else {
                Transcript transcript = transcript(line);
                transcript.begin(scenario.lesson());
                Stage.play(scenario, line.seed(), transcript);
                transcript.end(scenario.lesson());
            }
            return WELL;
        } catch (RuntimeException | Error e) {
            out.flush();
            err.println("✗ " + scenario.lesson().name() + " with seed " + line.seed() + ": " + e.getMessage());
            err.println(pageOf(scenario, line.seed()));
            return FAILED;
        }
    }

    private Transcript transcript(ScenarioOptions line) {

        var detail =
                line.output() == ScenarioOptions.Output.DIAGRAM ? Transcript.Detail.DIAGRAM : Transcript.Detail.FULL;
        Runnable pause = () -> {};
        if (line.isStepByStep()) {
            err.println("scenario: press Enter to see the next event");
            pause = this::waitForReader;
        }
        return new Transcript(out::println, line.paint(paintOnTerminal), detail, pause);
    }

    /** Returns when Enter is pressed or the input ends. */
    private void waitForReader() {
        out.flush();
        try {
            int read = in.read();
            while (read >= 0 && read != '\n') {
                read = in.read();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
