package io.raftkv.client.ctl.diagnose;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The page {@code /metrics} at one moment. A missing value is NaN, with which every comparison is false.
 *
 * @param series by the name of their metric
 */
record Metrics(Map<String, List<Series>> series) {
    static final Metrics NONE = new Metrics(Map.of());

    private static final Pattern LINE = Pattern.compile("([\\w:]++)(?:\\{(.*)})? (\\S++)(?: \\d++)?", Pattern.DOTALL);
    private static final Pattern LABEL = Pattern.compile("\\G,?(\\w++)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");

    /** Fewer observations say nothing about what is usual. */
    private static final int MIN_OBSERVATIONS = 3;

    record Series(Map<String, String> labels, double value) {
        /** Empty if the label is missing. */
        String label(String name) {
            return labels.getOrDefault(name, "");
        }
    }

    /** Parses the text format of Prometheus, and skips all lines that it does not understand. */
    static Metrics parse(String page) {
        var all = new HashMap<String, List<Series>>();
        for (var line : page.split("\n", -1)) {
            var parts = LINE.matcher(line);
            if (parts.matches() && !Double.isNaN(number(parts.group(3)))) {
                all.computeIfAbsent(parts.group(1), name -> new ArrayList<>())
                        .add(new Series(labels(parts.group(2) == null ? "" : parts.group(2)), number(parts.group(3))));
            }
        }
        return new Metrics(all);
    }

    private static Map<String, String> labels(String text) {
        var labels = new HashMap<String, String>();
        var label = LABEL.matcher(text);
        while (label.find()) {
            labels.put(label.group(1), ESCAPE.matcher(label.group(2)).replaceAll("$1"));
        }
        return labels;
    }

    private static double number(String text) {
        try {
            return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }

    List<Series> all(String name) {
        return series.getOrDefault(name, List.of());
    }

    /** The sum of all series of a metric. */
    double value(String name) {
        return all(name).stream().mapToDouble(Series::value).reduce(Double::sum).orElse(Double.NaN);
    }

    /** The metrics without the series that lack this label. */
    Metrics where(String label, String value) {
        var selected = new HashMap<String, List<Series>>();
        series.forEach((name, all) -> selected.put(
                name,
                all.stream().filter(each -> each.label(label).equals(value)).toList()));
        return new Metrics(selected);
    }

    /** How much each series has grown; none if the pages are not from the same process. */
    Metrics since(Metrics earlier) {
        var start = "process_start_time_seconds";
        if (!(Math.abs(value(start) - earlier.value(start)) < 1e-3)) {
            return NONE;
        }
        var growth = new HashMap<String, List<Series>>();
        series.forEach((name, all) -> {
            var before = new HashMap<Map<String, String>, Double>();
            earlier.all(name).forEach(each -> before.put(each.labels(), each.value()));
            growth.put(
                    name,
                    all.stream()
                            .map(each ->
                                    new Series(each.labels(), each.value() - before.getOrDefault(each.labels(), 0.0)))
                            .toList());
        });
        return new Metrics(growth);
    }

    /** The highest limit of a histogram's buckets that most observations exceed. Unlike a mean, it ignores outliers. */
    double usual(String histogram) {
        var buckets = new TreeMap<Double, Double>();
        all(histogram + "_bucket").forEach(each -> buckets.merge(number(each.label("le")), each.value(), Double::sum));
        double count = buckets.getOrDefault(Double.POSITIVE_INFINITY, 0.0);
        return count < MIN_OBSERVATIONS
                ? Double.NaN
                : buckets.entrySet().stream()
                        .filter(bucket -> bucket.getValue() < count / 2)
                        .mapToDouble(Map.Entry::getKey)
                        .max()
                        .orElse(0);
    }
}
