package io.raftkv.benchmarks.compare;

import java.util.Locale;

/**
 * A target of this project.
 *
 * @param what a description
 * @param of the measured case
 * @param metric the measured value
 * @param peer the contender whose value ours is divided by; empty to use the value itself
 * @param bound the minimum for throughput, the maximum for all other metrics
 */
public record ComparisonTarget(String what, Case of, Metric metric, String peer, double bound) {

    /** Whether a target was reached. */
    public enum Verdict {
        /** The target was reached. */
        REACHED("reached"),
        /** The target was not reached. */
        MISSED("not reached"),
        /** The peer or the case was not measured. */
        NOT_MEASURED("not measured");

        private final String text;

        Verdict(String text) {
            this.text = text;
        }

        /** The text in tables. */
        public String text() {
            return text;
        }
    }

    /** Our value, or its ratio to the peer's; {@link Double#NaN} if not measured. */
    public double value(String ours, Samples samples) {
        return peer.isEmpty() ? samples.median(ours, of, metric) : samples.ratio(ours, peer, of, metric);
    }

    /** Whether the target was reached. */
    public Verdict verdict(String ours, Samples samples) {
        double value = value(ours, samples);
        if (!Double.isFinite(value)) {
            return Verdict.NOT_MEASURED;
        }
        boolean reached = metric.lessIsBetter() ? value <= bound : value >= bound;
        return reached ? Verdict.REACHED : Verdict.MISSED;
    }

    /** The bound as text. */
    public String boundText() {
        String relation = metric.lessIsBetter() ? "≤ " : "≥ ";
        String unit = peer.isEmpty() ? " " + metric.title() : " × " + peer;
        return relation + String.format(Locale.ROOT, "%.4g", bound).replaceAll("\\.?0+$", "") + unit;
    }
}
