package io.raftkv.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Writes a comparison to files: {@code NAME.md} with the tables, {@code NAME.csv} with all samples, and plots for every
 * kind of load that was measured at several concurrencies.
 *
 * @param name the subcommand, such as {@code raft}
 * @param heading the first lines of the text: what was compared, and where
 * @param ours this project's name among the contenders
 * @param concurrencyTitle the name of the concurrency, such as clients
 */
public record ComparisonReport(String name, String heading, String ours, String concurrencyTitle) {

    private static final Set<Metric> COMPARED = EnumSet.of(Metric.THROUGHPUT, Metric.P50, Metric.P99, Metric.CPU);

    /**
     * Writes the files.
     *
     * @return the text with the tables
     */
    public String write(Samples samples, Path directory) throws IOException {
        Files.createDirectories(directory);
        String text = markdown(samples);
        Files.writeString(directory.resolve(name + ".md"), text);
        Files.writeString(directory.resolve(name + ".csv"), csv(samples));
        for (var plot : Plot.of(samples, concurrencyTitle)) {
            Files.writeString(directory.resolve(name + "-" + plot.fileName()), plot.svg());
        }
        return text;
    }

    /** The tables with all results. */
    String markdown(Samples samples) {
        var text = new StringBuilder(heading).append("\n\n");
        figures(samples, text);
        text.append("\nA ratio is our median over all rounds ÷ that contender's.\n");
        return text.toString();
    }

    private void figures(Samples samples, StringBuilder text) {
        List<String> titles = new ArrayList<>(List.of("load", concurrencyTitle, "contender"));
        for (var metric : Metric.values()) {
            titles.add(metric.title() + (isMillis(metric) ? " ms" : ""));
        }
        titles.add("errors");
        for (var metric : COMPARED) {
            titles.add("ratio " + metric.title());
        }
        row(text, titles);
        row(text, titles.stream().map(title -> "---").toList());
        for (var of : samples.cases()) {
            for (String contender : samples.contenders()) {
                row(text, cells(samples, of, contender));
            }
        }
    }

    private List<String> cells(Samples samples, Case of, String contender) {
        List<String> cells = new ArrayList<>(List.of(of.load(), of.concurrencyText(), contender));
        for (var metric : Metric.values()) {
            cells.add(number(samples.median(contender, of, metric)));
        }
        cells.add(Long.toString(samples.errors(contender, of)));
        for (var metric : COMPARED) {
            cells.add(contender.equals(ours) ? "" : number(samples.ratio(ours, contender, of, metric)));
        }
        return cells;
    }

    /** All samples, not only the medians. */
    static String csv(Samples samples) {
        var text = new StringBuilder("round,contender,load,concurrency,operations,errors,seconds");
        for (var metric : Metric.values()) {
            text.append(',').append(metric.name().toLowerCase(Locale.ROOT));
        }
        text.append('\n');
        for (var sample : samples.all()) {
            var measured = sample.measured();
            text.append(String.format(
                    Locale.ROOT,
                    "%d,%s,\"%s\",%d,%d,%d,%.3f",
                    sample.round(),
                    sample.contender(),
                    sample.of().load(),
                    sample.of().concurrency(),
                    measured.operations(),
                    measured.errors(),
                    measured.nanos() / 1e9));
            Arrays.stream(Metric.values())
                    .forEach(metric -> text.append(String.format(Locale.ROOT, ",%.4f", metric.of(sample))));
            text.append('\n');
        }
        return text.toString();
    }

    /** Three significant digits; no decimals from 100. */
    public static String number(double value) {
        if (!Double.isFinite(value)) {
            return "–";
        }
        int decimals = value >= 100 ? 0 : value >= 10 ? 1 : 2;
        return String.format(Locale.ROOT, "%." + decimals + "f", value);
    }

    private static boolean isMillis(Metric metric) {
        return switch (metric) {
            case P50, P99, P999, MAX -> true;
            case THROUGHPUT, CPU, WRITTEN, RESIDENT -> false;
        };
    }

    private static void row(StringBuilder text, List<String> cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }
}
