package io.raftkv.raft.scenario.command;

import io.raftkv.raft.scenario.check.CoreCheck;
import io.raftkv.raft.scenario.transcript.Paint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.UnmatchedArgumentException;

/** The command line of {@link ScenarioCommand}. */
@Command(
        name = "scenario",
        header = "Plays situations of the Raft paper on real servers, and prints what happens.%n",
        synopsisHeading = "",
        customSynopsis = {
            "  scenario list      list all scenarios",
            "  scenario NAME      play a scenario and print its transcript",
            "  scenario FILE      play a script of your own, such as: elect 1; write 1; partition 1; run 3000",
            "  scenario all       play all scenarios, and print which ones fail",
            "  scenario check     judge a changed core only by what any correct Raft must do%n"
        },
        usageHelpWidth = 100,
        sortOptions = false)
final class ScenarioOptions {

    /** What is printed. */
    enum Output {
        TRANSCRIPT,
        DIAGRAM,
        JSON,
        /** For the explorer. */
        RECORDING
    }

    private enum Color {
        ALWAYS,
        NEVER,
        AUTO
    }

    @Parameters(hidden = true)
    private List<String> names = new ArrayList<>();

    @Option(names = "--step", order = 1, arity = "0", description = "wait for Enter after each event")
    private boolean isStepByStep;

    @Option(names = "--debug", order = 1, paramLabel = "LINE", description = "stop in jdb at this line of a script")
    private @Nullable Integer debuggedLine;

    @Option(
            names = "--runs",
            order = 7,
            paramLabel = "N",
            description = "the number of random runs of 'check' (default " + CoreCheck.RUNS + ")")
    private int runs = CoreCheck.RUNS;

    @Option(
            names = "--seed",
            order = 5,
            paramLabel = "N",
            description = "vary the delays of a scenario, or the runs of 'check' (default 1)")
    private long seed = 1;

    @Option(
            names = "--color",
            order = 6,
            paramLabel = "WHEN",
            description = "always, never or auto: only on a terminal (default auto)")
    private Color color = Color.AUTO;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            hidden = true)
    private boolean wantsHelp;

    private Output output = Output.TRANSCRIPT;

    @Option(
            names = "--diagram",
            order = 2,
            arity = "0",
            description = "print only the messages, without rules and changes")
    void chooseDiagram(boolean unused) {
        output = Output.DIAGRAM;
    }

    @Option(
            names = "--json",
            order = 3,
            arity = "0",
            description = "print each step of each server as a line of JSON instead")
    void chooseJson(boolean unused) {
        output = Output.JSON;
    }

    @Option(
            names = "--recording",
            order = 4,
            arity = "0",
            description = "print a recording instead, which the explorer can open")
    void chooseRecording(boolean unused) {
        output = Output.RECORDING;
    }

    /** @throws ParameterException if the command line is invalid; see {@link #reason} */
    static ScenarioOptions parse(List<String> arguments) {
        var options = new ScenarioOptions();
        var parser = new CommandLine(options)
                .setExpandAtFiles(false)
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true);
        parser.parseArgs(arguments.toArray(String[]::new));
        if (options.names.size() > 1 && !options.wantsHelp) {
            throw new ParameterException(parser, "expected one scenario, not " + String.join(" and ", options.names));
        }
        if (options.runs < 1 || options.runs > CoreCheck.MAX_RUNS) {
            throw new ParameterException(
                    parser, "--runs is " + options.runs + ", but must be from 1 to " + CoreCheck.MAX_RUNS);
        }
        return options;
    }

    /** One line for the user, without the names of Java's types that picocli would give. */
    static String reason(ParameterException wrong) {
        if (wrong instanceof UnmatchedArgumentException unmatched) {
            return "unknown option " + unmatched.getUnmatched().getFirst();
        }
        if (wrong.getArgSpec() instanceof OptionSpec option && wrong.getValue() != null) {
            return option.longestName() + " is " + wrong.getValue() + ", but must be "
                    + (option.type() == Color.class ? "always, never or auto" : "a whole number");
        }
        return String.valueOf(wrong.getMessage());
    }

    static String usage() {
        return new CommandLine(new ScenarioOptions()).setSeparator(" ").getUsageMessage(CommandLine.Help.Ansi.OFF);
    }

    /** A scenario's name, a file or a command; empty if there is none, or for {@code --help}. */
    String what() {
        return wantsHelp || names.isEmpty() ? "" : names.getFirst();
    }

    Optional<Integer> debuggedLine() {
        return Optional.ofNullable(debuggedLine);
    }

    int runs() {
        return runs;
    }

    long seed() {
        return seed;
    }

    Output output() {
        return output;
    }

    boolean isStepByStep() {
        return isStepByStep;
    }

    /** @param onTerminal the colours for {@code --color auto} */
    Paint paint(Paint onTerminal) {
        return switch (color) {
            case ALWAYS -> Paint.ANSI;
            case NEVER -> Paint.NONE;
            case AUTO -> onTerminal;
        };
    }
}
