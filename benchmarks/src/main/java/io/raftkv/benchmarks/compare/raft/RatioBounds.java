package io.raftkv.benchmarks.compare.raft;

import io.raftkv.benchmarks.compare.Case;
import io.raftkv.benchmarks.compare.Metric;
import io.raftkv.benchmarks.compare.Samples;
import io.raftkv.benchmarks.compare.Surroundings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The minimum results of this library relative to SOFAJRaft in the same run, for detecting regressions. They allow for the variation
 * between machines, so a violated bound has a real cause.
 *
 * @param bounds at least one ratio to the peer
 */
record RatioBounds(List<Bound> bounds) {

    private static final Pattern NAME = Pattern.compile("(throughput|p50)\\.([1-9][0-9]{0,5})");

    RatioBounds {
        bounds = List.copyOf(bounds);
    }

    /** The lowest ratio to the peer's throughput, or the highest to its median latency. */
    record Bound(Case of, boolean isOfLatency, double ratio) {
        String what() {
            return (isOfLatency ? "latency p50, " : "throughput, ") + of.load();
        }
    }

    /** The results of checking the bounds, one line for each in one of three lists. */
    record Outcome(List<String> held, List<String> broken, List<String> notMeasured) {

        /**
         * 0 if all bounds were met, 1 if one was violated, 2 if one was not measured, because a missing check is not a
         * success.
         */
        int exitCode() {
            if (!notMeasured.isEmpty()) {
                return 2;
            }
            return broken.isEmpty() ? 0 : 1;
        }

        /** The messages for the user. */
        List<String> lines() {
            List<String> lines = new ArrayList<>();
            held.forEach(line -> lines.add("bound met: " + line));
            broken.forEach(line -> lines.add("bound violated: " + line));
            notMeasured.forEach(line -> lines.add("bound not measured: " + line));
            return lines;
        }
    }

    /** The default file, {@code benchmarks/ratios.properties}. */
    static Path file() {
        return Surroundings.target().resolve("../ratios.properties").normalize();
    }

    /**
     * Reads a file with lines such as {@code throughput.64=0.8}.
     *
     * @throws IOException if the file does not exist
     * @throws IllegalArgumentException if the file has no bounds, or an invalid line
     */
    static RatioBounds read(Path file) throws IOException {
        var properties = new Properties();
        try (var reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        List<Bound> bounds = new ArrayList<>();
        for (String name : new TreeSet<>(properties.stringPropertyNames())) {
            bounds.add(bound(file, name, properties.getProperty(name)));
        }
        if (bounds.isEmpty()) {
            throw new IllegalArgumentException(file + " contains no bounds");
        }
        return new RatioBounds(bounds);
    }

    private static Bound bound(Path file, String name, String value) {
        var parts = NAME.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException(file + ": " + name + " must be throughput.WINDOW or p50.WINDOW");
        }
        int window = Integer.parseInt(parts.group(2));
        return new Bound(
                new Case(RaftPlan.Load.size(RaftPlan.PAYLOAD_BYTES), window),
                parts.group(1).equals("p50"),
                number(file, name, value));
    }

    private static double number(Path file, String name, String value) {
        try {
            double number = Double.parseDouble(value);
            if (number > 0 && Double.isFinite(number)) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(file + ": " + name + "=" + value + " is not a number", e);
        }
        throw new IllegalArgumentException(file + ": " + name + "=" + value + " must be positive");
    }

    /** Compares the medians with the bounds. */
    Outcome check(Samples samples) {
        var outcome = new Outcome(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        String ours = Library.RAFTKV.title();
        String peer = Library.JRAFT.title();
        for (var bound : bounds) {
            String where = bound.what() + ", window " + bound.of().concurrencyText() + ": must be "
                    + (bound.isOfLatency() ? "≤ " : "≥ ") + bound.ratio() + " × " + peer;
            double ratio = samples.ratio(ours, peer, bound.of(), bound.isOfLatency() ? Metric.P50 : Metric.THROUGHPUT);
            // If a contender answered nothing, its latency is 0, which would look like the best possible value.
            if (!answered(samples, ours, bound) || !answered(samples, peer, bound) || !Double.isFinite(ratio)) {
                outcome.notMeasured.add(where);
            } else {
                boolean holds = bound.isOfLatency() ? ratio <= bound.ratio() : ratio >= bound.ratio();
                (holds ? outcome.held : outcome.broken).add(where + String.format(Locale.ROOT, ", is %.2f", ratio));
            }
        }
        return outcome;
    }

    private static boolean answered(Samples samples, String contender, Bound bound) {
        return samples.median(contender, bound.of(), Metric.THROUGHPUT) > 0;
    }
}
