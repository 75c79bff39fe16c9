package io.raftkv.common.command;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The words of the command line. Keys may contain any bytes, but Java replaces bytes that are not UTF-8 before {@code
 * main} runs. In that case the words are read again as bytes.
 *
 * @param words the arguments
 * @param charset encodes the characters of {@code words} into the bytes that the user typed
 */
public record CommandWords(List<String> words, Charset charset) {
    /** Java's replacement for bytes that are invalid in the terminal's character set. */
    static final char REPLACEMENT = '\uFFFD';

    /**
     * The command line of this process on Linux, including the JVM's own arguments. Each word ends with a zero byte.
     */
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    /** Arguments as Java provides them. */
    public static CommandWords of(String... arguments) {
        return new CommandWords(List.of(arguments), StandardCharsets.UTF_8);
    }

    /**
     * The arguments of this process, as typed.
     *
     * @param arguments the arguments as Java provides them
     * @throws IOException if an argument is not UTF-8 and the system does not provide the original bytes
     */
    public static CommandWords ofProcess(String[] arguments) throws IOException {
        if (Arrays.stream(arguments).noneMatch(word -> word.indexOf(REPLACEMENT) >= 0)) {
            return of(arguments);
        }
        var bytes = StandardCharsets.ISO_8859_1;
        var all = List.of(Files.readString(COMMAND_LINE, bytes).split("\0", -1));
        int end = all.size() - 1; // the last element is the empty string after the final zero byte
        return new CommandWords(List.copyOf(all.subList(end - arguments.length, end)), bytes);
    }

    /** Throws {@link IllegalArgumentException} for the first word whose bytes Java has replaced. */
    public static void requireUtf8(List<String> words) {
        for (var word : words) {
            if (word.indexOf(REPLACEMENT) >= 0) {
                throw new IllegalArgumentException("argument '" + word + "' is not UTF-8");
            }
        }
    }
}
