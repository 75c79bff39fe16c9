package io.raftkv.client.ctl.format;

import io.raftkv.common.FlagDuration;
import java.math.BigDecimal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Durations as etcdctl's flags take them: {@code 500ms}, {@code 1.5s}, {@code 1m30s}; a bare number is seconds. */
public final class Durations {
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
        return FlagDuration.positive(text.matches("\\d+") ? text + "s" : text).orElse(null);
    }
}
