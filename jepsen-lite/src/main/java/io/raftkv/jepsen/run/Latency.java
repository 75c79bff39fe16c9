package io.raftkv.jepsen.run;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * How long messages take between programs, without any fault.
 *
 * @param mean 0 to a minute
 */
public record Latency(Duration mean, Distribution distribution) {

    /** No latency. */
    public static final Latency NONE = new Latency(Duration.ZERO, Distribution.CONSTANT);

    /** How the delays are spread around their mean. */
    public enum Distribution {
        /** All are equal within a millisecond, and messages keep their order. */
        CONSTANT,
        /** From 0 to twice the mean. */
        UNIFORM,
        /** Most are short, and a few very long. */
        EXPONENTIAL
    }

    /** Checks the range. */
    public Latency {
        TestSpec.require(
                !mean.isNegative() && mean.compareTo(Duration.ofMinutes(1)) <= 0,
                "latency",
                mean.toMillis() + " ms",
                "0 to 60000 ms");
    }

    /** The delay of one message. */
    public long drawNanos(RandomGenerator random) {
        double factor = switch (distribution) {
            case CONSTANT -> 1;
            case UNIFORM -> random.nextDouble(2);
            case EXPONENTIAL -> random.nextExponential();
        };
        return (long) (factor * mean.toNanos());
    }
}
