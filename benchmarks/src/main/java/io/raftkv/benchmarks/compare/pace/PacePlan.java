package io.raftkv.benchmarks.compare.pace;

import io.raftkv.benchmarks.compare.Case;
import io.raftkv.benchmarks.compare.ComparisonTarget;
import io.raftkv.benchmarks.compare.Metric;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import java.time.Duration;
import java.util.List;

/**
 * The measurements at the pace of real use. In every round, each load begins on new servers with empty directories.
 *
 * @param rounds the number of rounds
 * @param duration the duration of each measurement. The first begins as soon as the servers accept a write
 * @param between how long the load continues between the first measurement and the later one
 */
record PacePlan(int rounds, Duration duration, Duration between) {

    static final Case FIRST_PUTS = new Case("100 puts/s, at first", 0);
    static final Case LATER_PUTS = new Case("100 puts/s, later", 0);
    static final Case MANY_PUTS = new Case("1,000 puts/s, later", 0);
    static final Case FIRST_MIX = new Case("API server, 200 requests/s, at first", 0);
    static final Case LATER_MIX = new Case("API server, 200 requests/s, later", 0);

    /** Three rounds, which take twenty minutes. The later measurements begin after a minute. */
    static PacePlan full() {
        return new PacePlan(3, Duration.ofSeconds(20), Duration.ofSeconds(40));
    }

    /** One round, which takes three minutes. */
    static PacePlan quick() {
        return new PacePlan(1, Duration.ofSeconds(10), Duration.ofSeconds(10));
    }

    /** The same plan with another number of rounds. */
    PacePlan rounds(int other) {
        return new PacePlan(other, duration, between);
    }

    /** The targets of this project's server. */
    static List<ComparisonTarget> targets() {
        return List.of(
                target(FIRST_PUTS, Metric.CPU, 1),
                target(FIRST_PUTS, Metric.P50, 1),
                target(LATER_PUTS, Metric.CPU, 0.6),
                target(LATER_PUTS, Metric.P50, 0.6),
                target(FIRST_MIX, Metric.P50, 1),
                target(LATER_MIX, Metric.RESIDENT, 1.5));
    }

    private static ComparisonTarget target(Case of, Metric metric, double bound) {
        return new ComparisonTarget(of.load() + ", " + metric.title(), of, metric, ServerKind.ETCD.title(), bound);
    }
}
