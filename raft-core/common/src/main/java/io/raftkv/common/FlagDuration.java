package io.raftkv.common;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Reads the durations of all commands and files, in the format of etcd's flags: numbers with units, such as {@code 500ms}, {@code 1.5s} or
 * {@code 1h30m}; or {@code 0}.
 */
public final class FlagDuration {

    private static final Pattern PART = Pattern.compile("(\\d*)(?:\\.(\\d*))?(ns|us|µs|ms|s|m|h)");
    private static final Pattern WHOLE = Pattern.compile("(?:(?:\\d+(?:\\.\\d*)?|\\.\\d+)(?:ns|us|µs|ms|s|m|h))+");

    private static final Map<String, Long> NANOS = Map.of(
            "ns", 1L,
            "us", 1_000L,
            "µs", 1_000L,
            "ms", 1_000_000L,
            "s", 1_000_000_000L,
            "m", 60_000_000_000L,
            "h", 3_600_000_000_000L);

    private FlagDuration() {}

    /** Like {@link #parse}, but empty unless the text is a duration above 0. */
    public static Optional<Duration> positive(String text) {
        try {
            return Optional.of(parse(text)).filter(Duration::isPositive);
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /**
     * Reads a duration.
     *
     * @throws IllegalArgumentException if the text is not a duration, or one of more than 292 years
     */
    public static Duration parse(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        if (!WHOLE.matcher(text).matches()) {
            throw new IllegalArgumentException("'" + text + "': expected a duration such as 500ms, 30s or 1h30m");
        }
        long nanos = 0;
        var parts = PART.matcher(text);
        try {
            while (parts.find()) {
                long unit = NANOS.getOrDefault(parts.group(3), 0L);
                if (!parts.group(1).isEmpty()) {
                    nanos = Math.addExact(nanos, Math.multiplyExact(Long.parseLong(parts.group(1)), unit));
                }
                var decimals = parts.group(2) == null ? "" : parts.group(2);
                for (int i = 0; i < decimals.length(); i++) {
                    unit /= 10;
                    nanos = Math.addExact(nanos, unit * (decimals.charAt(i) - '0'));
                }
            }
        } catch (ArithmeticException | NumberFormatException tooLong) {
            throw new IllegalArgumentException("'" + text + "': expected at most 292 years", tooLong);
        }
        return Duration.ofNanos(nanos);
    }
}
