package io.raftkv.raft.scenario.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.common.StandardOutput;
import io.raftkv.common.UnicodeText;
import io.raftkv.raft.node.JsonTrace;
import io.raftkv.raft.playback.ExplorerPage;
import io.raftkv.raft.scenario.Audience;
import io.raftkv.raft.scenario.Event;
import io.raftkv.raft.scenario.Lesson;
import io.raftkv.raft.scenario.Scenario;
import io.raftkv.raft.scenario.ScriptedScenario;
import io.raftkv.raft.scenario.Stage;
import io.raftkv.raft.scenario.command.ScenarioOptions.Output;
import io.raftkv.raft.scenario.script.Catalogue;
import io.raftkv.raft.scenario.transcript.Paint;
import io.raftkv.raft.scenario.transcript.ScenarioRecording;
import io.raftkv.raft.scenario.transcript.Transcript;
import io.raftkv.raft.world.Move;
import io.raftkv.raft.world.Script;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.ParameterException;

/** The command {@code bin/scenario}: plays scenarios and prints their transcripts. */
public final class ScenarioCommand {

    private static final int WELL = 0;
    private static final int FAILED = 1;
    private static final int NOT_UNDERSTOOD = 2;
    private static final Set<String> COMMANDS = Set.of("", "list", "all", "check");
    private static final int MAX_SCRIPT_BYTES = 1 << 20;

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
        try {
            return run(line);
        } catch (IOException e) {
            err.println("scenario: " + e.getMessage());
            return NOT_UNDERSTOOD;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAILED;
        }
    }

    private int run(ScenarioOptions line) throws IOException, InterruptedException {
        boolean isScript = !COMMANDS.contains(line.what()) && named(line.what()).isEmpty();
        if (line.debuggedLine().isPresent() && !isScript) {
            err.println(
                    "scenario: --debug needs the file of a script; for a scenario, see raft-core/docs/debugging.md");
            return NOT_UNDERSTOOD;
        }
        return switch (line.what()) {
            case "" -> {
                out.print(ScenarioOptions.usage());
                yield WELL;
            }
            case "list" -> list();
            case "all" -> {
                if (line.output() != Output.TRANSCRIPT) {
                    err.println("scenario: 'all' prints only the outcomes; name one scenario for other output");
                }
                yield playAll(line.seed());
            }
            case "check" -> new CheckCommand(out, err).run(line.seed(), line.runs()) ? WELL : FAILED;
            default -> isScript ? playFile(line) : play(named(line.what()).orElseThrow(), line);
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

    private Optional<Scenario> named(String name) {
        return scenarios.stream()
                .filter(scenario -> scenario.lesson().name().equals(name))
                .findFirst();
    }

    private int playFile(ScenarioOptions line) throws IOException, InterruptedException {
        var file = new File(line.what());
        if (!file.exists() && line.what().matches("[\\w-]+")) {
            return suggestNames(line);
        }
        try {
            String text = read(file);
            var script = Script.parse(text);
            if (line.debuggedLine().isPresent()) {
                return debug(text, script, line.debuggedLine().get());
            }
            var lesson = new Lesson(line.what(), "A script", "", "", "");
            if (ScriptDebugger.isAttached()) {
                return play(new ScriptedScenario(lesson, script, ScriptDebugger::playInLines), line);
            }
            var scenario = new ScriptedScenario(lesson, script);
            int status = play(scenario, line);
            if (status == WELL && (line.output() == Output.TRANSCRIPT || line.output() == Output.DIAGRAM)) {
                long expectations = script.moves().stream()
                        .filter(move -> move.verb() == Move.Verb.EXPECT)
                        .count();
                out.println("✓ no guarantee was broken" + (expectations == 0 ? "" : ", and each expectation is true"));
                out.println(pageOf(scenario, line.seed()));
            }
            return status;
        } catch (Script.Invalid wrong) {
            out.flush();
            err.println(file + ":" + wrong.line() + ": "
                    + String.valueOf(wrong.getMessage()).replaceAll("\\p{Cc}", " "));
            return NOT_UNDERSTOOD;
        }
    }

    private static String read(File file) throws IOException {
        try (var in = new FileInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_SCRIPT_BYTES + 1);
            if (bytes.length > MAX_SCRIPT_BYTES) {
                throw new IOException(
                        file + " is longer than a script may be, which is " + MAX_SCRIPT_BYTES + " bytes");
            }
            return UnicodeText.decode(bytes);
        } catch (UnicodeText.Malformed notText) {
            throw new IOException(file + ": " + notText.getMessage(), notText);
        } catch (FileNotFoundException missing) {
            throw new IOException("cannot read " + missing.getMessage(), missing);
        }
    }

    private int debug(String text, Script script, int line) throws IOException, InterruptedException {
        Optional<Move> first = script.moves().stream()
                .filter(move -> move.line() >= line && move.verb() != Move.Verb.COMMENT)
                .findFirst();
        if (first.isEmpty() || script.moves().size() > ScriptDebugger.MAX_MOVES) {
            err.println("scenario: --debug needs a script of at most " + ScriptDebugger.MAX_MOVES
                    + " moves, with one in line " + line + " or after it");
            return NOT_UNDERSTOOD;
        }
        err.println("scenario: in jdb, 'next' plays a line, 'cont' continues, 'help' lists more, and 'exit' ends it");
        ScriptDebugger.run(text, first.get().line());
        return WELL;
    }

    private int suggestNames(ScenarioOptions line) {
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
            if (line.output() == Output.JSON) {
                var trace = new JsonTrace(out);
                Stage.play(scenario, line.seed(), event -> {
                    if (event instanceof Event.Stepped stepped) {
                        trace.stepped(stepped.step());
                    }
                });
            } else if (line.output() == Output.RECORDING) {
                out.print(ScenarioRecording.of(scenario, line.seed()));
            } else {
                Transcript transcript = transcript(line);
                transcript.begin(scenario.lesson());
                Stage.play(scenario, line.seed(), transcript);
                transcript.end(scenario.lesson());
            }
            return WELL;
        } catch (Script.Invalid wrong) {
            throw wrong;
        } catch (RuntimeException | Error e) {
            out.flush();
            String seed = scenario instanceof ScriptedScenario ? "" : " with seed " + line.seed();
            err.println("✗ " + scenario.lesson().name() + seed + ": " + e.getMessage());
            if (!ScriptDebugger.isAttached()) { // a second run would stop at each breakpoint again
                err.println(pageOf(scenario, line.seed()));
            }
            return FAILED;
        }
    }

    private Transcript transcript(ScenarioOptions line) {

        var detail = line.output() == Output.DIAGRAM ? Transcript.Detail.DIAGRAM : Transcript.Detail.FULL;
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
