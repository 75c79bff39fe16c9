package io.raftkv.benchmarks.compare.failover;

import io.raftkv.benchmarks.compare.ComparisonReport;
import io.raftkv.benchmarks.compare.Samples;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The results of all runs, as tables and as CSV.
 *
 * @param heading what was measured, and where
 * @param electionTimeout the election timeout of the servers
 * @param failovers at least one
 * @param readBack whether acknowledged writes were lost
 */
record FailoverReport(String heading, Duration electionTimeout, List<Failover> failovers, ReadBack readBack) {

    FailoverReport {
        failovers = List.copyOf(failovers);
    }

    /**
     * Writes {@code NAME.md} and {@code NAME.csv}.
     *
     * @return the text with the tables
     */
    String write(String name, Path directory) throws IOException {
        Files.createDirectories(directory);
        String text = markdown();
        Files.writeString(directory.resolve(name + ".md"), text);
        Files.writeString(directory.resolve(name + ".csv"), csv());
        return text;
    }

    /** The median gap divided by the election timeout. */
    double medianGapInElectionTimeouts() {
        return Samples.median(values(Failover::gapMillis)) / electionTimeout.toMillis();
    }

    String markdown() {
        var text = new StringBuilder(heading).append("\n\n");
        text.append("| run | killed | writes/s before | gap ms | back to half the rate after ms |\n");
        text.append("|---|---|---|---|---|\n");
        for (var failover : failovers) {
            row(
                    text,
                    Integer.toString(failover.run()),
                    failover.killed(),
                    ComparisonReport.number(failover.perSecondBefore()),
                    ComparisonReport.number(failover.gapMillis()),
                    ComparisonReport.number(failover.halfMillis()));
        }
        text.append("\n| | min | median | max |\n|---|---|---|---|\n");
        distribution(text, "gap ms", values(Failover::gapMillis));
        distribution(text, "back to half the rate after ms", values(Failover::halfMillis));
        return text.append("\nThe median gap is ")
                .append(ComparisonReport.number(medianGapInElectionTimeouts()))
                .append(" election timeouts. Of ")
                .append(readBack.acknowledged())
                .append(" acknowledged writes, ")
                .append(readBack.lost())
                .append(" were lost.\n")
                .toString();
    }

    String csv() {
        var text = new StringBuilder("run,killed,writes_per_second_before,gap_ms,half_ms\n");
        for (var failover : failovers) {
            text.append(String.format(
                    Locale.ROOT,
                    "%d,%s,%.1f,%.3f,%.3f%n",
                    failover.run(),
                    failover.killed(),
                    failover.perSecondBefore(),
                    failover.gapMillis(),
                    failover.halfMillis()));
        }
        return text.toString();
    }

    private double[] values(ToDoubleFunction<Failover> value) {
        return failovers.stream().mapToDouble(value).toArray();
    }

    /** Unknown values count as the longest: {@code NaN} is sorted last, and shown as unknown. */
    private static void distribution(StringBuilder text, String title, double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        row(
                text,
                title,
                ComparisonReport.number(sorted[0]),
                ComparisonReport.number(Samples.median(sorted)),
                ComparisonReport.number(sorted[sorted.length - 1]));
    }

    private static void row(StringBuilder text, String... cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
}
