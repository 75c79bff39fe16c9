package io.raftkv.jepsen.command;

import io.raftkv.common.FlagDuration;
import io.raftkv.common.command.Sizes;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.TypeConversionException;

/** Parses times and sizes as people write them. */
final class Quantities {
    private Quantities() {}

    static Duration duration(String text) {
        Duration duration = FlagDuration.positive(text)
                .map(exact -> exact.truncatedTo(ChronoUnit.MILLIS)) // as a saved run has it
                .filter(Duration::isPositive)
                .orElseThrow(() ->
                        new TypeConversionException("\"" + text + "\" is not a time above 0 such as 500ms, 30s or 5m"));
        // A longer time would overflow a deadline in nanoseconds.
        if (duration.compareTo(Duration.ofDays(365)) >= 0) {
            throw new TypeConversionException("\"" + text + "\" is too long; a time must be less than a year");
        }
        return duration;
    }

    /**
     * A number of clients, such as {@code 5}, or {@code 2n} for two for each server.
     *
     * @throws IllegalArgumentException if the text is something else
     */
    static int clients(String text, int servers) {
        if (!text.matches("-?\\d{1,7}n?")) {
            throw new IllegalArgumentException("--clients is '" + text + "', but must be a number such as 5 or 2n");
        }
        return Integer.parseInt(text.replace("n", "")) * (text.endsWith("n") ? servers : 1);
    }

    /** A size with a unit, as kvctl reads it. But a single letter is a power of 1024, as in the JVM's flags. */
    static long bytes(String text) {
        long bytes = Sizes.parse(text.replaceFirst("(?i)[kmgt]$", "$0i"));
        if (bytes > 0 && !text.matches("[\\d. ]+")) {
            return bytes;
        }
        throw new TypeConversionException("\"" + text + "\" is not a size above 0 such as 512m or 4g");
    }
}
