package io.raftkv.benchmarks.compare;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;

/**
 * The result of one load. The JVM that measured it sends it as a line of text.
 *
 * @param operations the number of successful operations
 * @param errors the number of failed operations
 * @param nanos the duration of the measurement in nanoseconds
 * @param p50 median latency in nanoseconds
 * @param p99 99th percentile of the latency in nanoseconds
 * @param p999 99.9th percentile of the latency in nanoseconds
 * @param max maximum latency in nanoseconds
 */
public record Measurement(long operations, long errors, long nanos, long p50, long p99, long p999, long max) {

    private static final int NUMBERS = 7;

    /** Summarizes a histogram of latencies. */
    public static Measurement of(Histogram latencies, long errors, long nanos) {
        return new Measurement(
                latencies.getTotalCount(),
                errors,
                nanos,
                latencies.getValueAtPercentile(50),
                latencies.getValueAtPercentile(99),
                latencies.getValueAtPercentile(99.9),
                latencies.getMaxValue());
    }

    /**
     * Parses a line written by {@link #toLine}.
     *
     * @throws IllegalArgumentException if the line is not a measurement
     */
    public static Measurement parse(String line) {
        long[] n = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        if (n.length != NUMBERS) {
            throw new IllegalArgumentException("not a measurement: " + line);
        }
        return new Measurement(n[0], n[1], n[2], n[3], n[4], n[5], n[6]);
    }

    /** The same latencies, for a load in which not all of them belong to successful operations. */
    public Measurement withOperations(long successful) {
        return new Measurement(successful, errors, nanos, p50, p99, p999, max);
    }

    /** The numbers in one line. */
    public String toLine() {
        return LongStream.of(operations, errors, nanos, p50, p99, p999, max)
                .mapToObj(Long::toString)
                .collect(Collectors.joining(" "));
    }
}
