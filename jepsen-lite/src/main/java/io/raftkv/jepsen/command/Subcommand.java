package io.raftkv.jepsen.command;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A subcommand of {@link JepsenLite}, whose result is the exit code. */
abstract class Subcommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    final CommandLine command() {
        return spec.commandLine();
    }

    final PrintWriter out() {
        return command().getOut();
    }

    final PrintWriter err() {
        return command().getErr();
    }

    final ParameterException badUsage(String message) {
        return new ParameterException(command(), message);
    }

    /** Builds a value from the arguments, and reports an {@link IllegalArgumentException} as wrong usage. */
    final <T> T validated(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException wrong) {
            throw new ParameterException(command(), String.valueOf(wrong.getMessage()), wrong);
        }
    }
}
