package io.raftkv.jepsen.command;

import io.raftkv.common.LockFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A subcommand of {@link JepsenLite}, whose result is the exit code. Another jar adds one as a provider of this service. */
public abstract class Subcommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec = CommandSpec.create();

    final CommandLine command() {
        return spec.commandLine();
    }

    public final PrintWriter out() {
        return command().getOut();
    }

    final PrintWriter err() {
        return command().getErr();
    }

    public final ParameterException badUsage(String message) {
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

    /** Checks that a report can be written, before work that may take long, and keeps other commands out of it. */
    final LockFile reserve(Path directory) {
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw badUsage("--report " + directory + ": cannot create this directory: " + e.getMessage());
        }
        if (!Files.isWritable(directory)) {
            throw badUsage("--report " + directory + ": this directory is not writable");
        }
        try {
            return LockFile.of(directory.resolve(".jepsen-lite.lock"));
        } catch (IOException e) {
            throw badUsage("--report " + directory + ": " + e.getMessage());
        }
    }
}
