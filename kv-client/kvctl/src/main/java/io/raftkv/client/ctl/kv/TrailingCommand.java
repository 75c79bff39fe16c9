package io.raftkv.client.ctl.kv;

import io.raftkv.common.command.CommandWords;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * A program to run, given after the other arguments.
 *
 * @param spec the command that was given it
 * @param words the program and its arguments, at least one
 */
record TrailingCommand(CommandSpec spec, List<String> words) {

    /**
     * The number of arguments after {@code --}.
     *
     * @param line all arguments, as typed
     */
    static int size(List<String> line) {
        int separator = line.indexOf("--");
        return separator < 0 ? 0 : line.size() - separator - 1;
    }

    /**
     * Starts the program with this process's input and output.
     *
     * @param environment variables to add
     * @param charset encodes the words into the bytes that the user typed
     */
    Process start(Map<String, String> environment, Charset charset) {
        var command = words.stream()
                .map(word -> new String(word.getBytes(charset), StandardCharsets.UTF_8))
                .toList();
        try {
            CommandWords.requireUtf8(command);
            var builder = new ProcessBuilder(command).inheritIO();
            restoreLocale(builder.environment());
            builder.environment().putAll(environment);
            return builder.start();
        } catch (IllegalArgumentException | IOException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    /** The launcher may have changed the locale for Java's sake. That would change what programs such as grep and sort print. */
    private static void restoreLocale(Map<String, String> environment) {
        String callers = System.getProperty("raftkv.callers-locale");
        if (callers != null) {
            environment.compute("LC_ALL", (name, ours) -> callers.isEmpty() ? null : callers);
        }
    }
}
