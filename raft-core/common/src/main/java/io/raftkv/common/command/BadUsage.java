package io.raftkv.common.command;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains in one line what is wrong with a command line, for all programs that are operated from a terminal. */
public final class BadUsage {

    private static final Pattern UNKNOWN_CHOICE =
            Pattern.compile("expected one of \\[(.*)] \\(case-insensitive\\) but was ('.*')$");

    private BadUsage() {}

    /**
     * What is wrong, what was probably meant, and where to read more.
     *
     * @param help the command that prints the help, such as {@code kvctl get --help}
     */
    public static String explain(ParameterException bad, String help) {
        var message = bad instanceof UnmatchedArgumentException unmatched
                ? unmatched(unmatched)
                : withPlainWords(
                        String.valueOf(bad.getMessage()).lines().findFirst().orElse("bad usage"));
        return message + (message.endsWith("?") ? " " : "; ") + "see " + help;
    }

    private static String withPlainWords(String message) {
        return UNKNOWN_CHOICE
                .matcher(message.replaceFirst("('\\+?\\d+') is not an? (int|long)$", "$1 is too large")
                        .replaceFirst("('-\\d+') is not an? (int|long)$", "$1 is too small")
                        .replaceFirst("is not an? (int|long)$", "is not a whole number"))
                .replaceFirst(choice -> Matcher.quoteReplacement(
                        choice.group(2) + " is none of " + choice.group(1).toLowerCase(Locale.ROOT)));
    }

    /**
     * Refuses words that were not UTF-8. Java has replaced their bytes, so they would name another file or member.
     *
     * @throws IllegalArgumentException naming the first such word
     */
    public static void requireUtf8(List<String> words) {
        CommandWords.requireUtf8(words);
    }

    private static String unmatched(UnmatchedArgumentException bad) {
        CommandSpec command = bad.getCommandLine().getCommandSpec();
        String word = bad.getUnmatched().getFirst();
        if (word.startsWith("-")) {
            String flag = word.split("=", 2)[0];
            return "unknown flag " + flag
                    + suggestion(flag, command.optionsMap().keySet());
        }
        Collection<String> subcommands = command.subcommands().keySet();
        return subcommands.isEmpty()
                ? "unexpected argument '" + word + "'"
                : "there is no command '" + word + "'" + suggestion(word, subcommands);
    }

    private static String suggestion(String mistyped, Collection<String> known) {
        return SimilarWord.to(mistyped, known)
                .map(word -> ": did you mean " + word + "?")
                .orElse("");
    }
}
