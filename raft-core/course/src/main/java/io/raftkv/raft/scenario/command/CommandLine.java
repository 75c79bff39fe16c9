package io.raftkv.raft.scenario.command;

import io.raftkv.raft.scenario.transcript.Paint;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The parsed command line.
 *
 * @param what a scenario's name, {@code list} or {@code all}; empty if there are no arguments, or for {@code --help}
 * @param seed determines what may vary
 * @param output what is printed
 * @param isStepByStep whether to wait for the reader after each event
 * @param paint the colours
 */
record CommandLine(String what, long seed, Output output, boolean isStepByStep, Paint paint) {

    /** What is printed. */
    enum Output {
        TRANSCRIPT,
        DIAGRAM,
        JSON,
        /** For the explorer. */
        RECORDING
    }

    /** Thrown if the command line is invalid. */
    static final class Unusable extends Exception {
        private static final long serialVersionUID = 1;

        Unusable(String message) {
            super(message);
        }
    }

    static final String USAGE = """
            Plays situations of the Raft paper on real servers, and prints what happens.

              scenario list       list all scenarios
              scenario NAME       play a scenario and print its transcript
              scenario all        play all scenarios, and print which ones fail

              --step              wait for Enter after each event
              --diagram           print only the messages, without rules and changes
              --json              print each step of each server as a line of JSON instead
              --recording         print a recording instead, which the explorer can open
              --seed N            vary delays and timeouts, with the same outcome (default 1)
              --color WHEN        always, never or auto: only on a terminal (default auto)
            """;

    /** @param paintOnTerminal the colours for {@code --color auto} */
    static CommandLine parse(List<String> arguments, Paint paintOnTerminal) throws Unusable {
        var names = new ArrayList<String>();
        long seed = 1;
        var output = Output.TRANSCRIPT;
        boolean isStepByStep = false;
        var paint = paintOnTerminal;
        Iterator<String> rest = withoutEqualsSigns(arguments).iterator();
        while (rest.hasNext()) {
            String argument = rest.next();
            switch (argument) {
                case "--step" -> isStepByStep = true;
                case "--diagram" -> output = Output.DIAGRAM;
                case "--json" -> output = Output.JSON;
                case "--recording" -> output = Output.RECORDING;
                case "--seed" -> seed = number(valueOf(argument, rest));
                case "--color" -> paint = paint(valueOf(argument, rest), paintOnTerminal);
                case "--help", "-h" -> {
                    return new CommandLine("", seed, output, isStepByStep, paint);
                }
                default -> names.add(nameFrom(argument));
            }
        }
        if (names.size() > 1) {
            throw new Unusable("expected one scenario, not " + String.join(" and ", names));
        }
        return new CommandLine(names.isEmpty() ? "" : names.getFirst(), seed, output, isStepByStep, paint);
    }

    /** Splits {@code --seed=7} into {@code --seed 7}. */
    private static List<String> withoutEqualsSigns(List<String> arguments) {
        return arguments.stream()
                .flatMap(argument -> argument.startsWith("--")
                        ? List.of(argument.split("=", 2)).stream()
                        : List.of(argument).stream())
                .toList();
    }

    private static String nameFrom(String argument) throws Unusable {
        if (argument.startsWith("-")) {
            throw new Unusable("unknown option " + argument);
        }
        return argument;
    }

    private static String valueOf(String flag, Iterator<String> rest) throws Unusable {
        if (!rest.hasNext()) {
            throw new Unusable(flag + " needs a value");
        }
        return rest.next();
    }

    private static long number(String value) throws Unusable {
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            throw new Unusable("--seed is " + value + ", but must be a whole number");
        }
    }

    private static Paint paint(String value, Paint paintOnTerminal) throws Unusable {
        return switch (value) {
            case "always" -> Paint.ANSI;
            case "never" -> Paint.NONE;
            case "auto" -> paintOnTerminal;
            default -> throw new Unusable("--color is " + value + ", but must be always, never or auto");
        };
    }
}
