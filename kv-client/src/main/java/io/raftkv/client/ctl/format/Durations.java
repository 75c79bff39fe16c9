package io.raftkv.client.ctl.format;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Durations as etcdctl's flags take them: {@code 500ms}, {@code 5s}, {@code 1m30s}; a bare number is seconds. */
public final class Durations {
    private static final Pattern WHOLE = Pattern.compile("(\\d{1,9}(ms|s|m|h))+");
    private static final Pattern PART = Pattern.compile("(\\d+)(ms|s|m|h)");

    private Durations() {}

    /** The duration as etcdctl prints it: {@code 8.970336ms}, {@code 1.5s}, {@code 1m0.25s}. */
    static String print(Duration duration) {
        if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
            return BigDecimal.valueOf(duration.toNanos(), 6)
                            .stripTrailingZeros()
                            .toPlainString() + "ms";
        }
        long minutes = duration.toMinutes();
        var seconds =
                BigDecimal.valueOf(duration.minusMinutes(minutes).toNanos(), 9).stripTrailingZeros();
        return (minutes == 0 ? "" : minutes + "m") + seconds.toPlainString() + "s";
    }

    /** Null if the text is not a duration above 0. */
    public static @Nullable Duration parse(String text) {
        String withUnit = text.matches("\\d+") ? text + "s" : text;
        if (!WHOLE.matcher(withUnit).matches()) {
            return null;
        }
        Duration sum = Duration.ZERO;
        Matcher part = PART.matcher(withUnit);
        while (part.find()) {
            long number = Long.parseLong(part.group(1));
            sum = sum.plus(
                    switch (part.group(2)) {
                        case "ms" -> Duration.ofMillis(number);
                        case "s" -> Duration.ofSeconds(number);
                        case "m" -> Duration.ofMinutes(number);
                        default -> Duration.ofHours(number);
                    });
        }
        return sum.isZero() ? null : sum;
    }
}
