package io.raftkv.client.ctl.diagnose;

import io.raftkv.common.PrometheusText;
import io.raftkv.common.PrometheusText.Series;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The page {@code /metrics} at one moment. A missing value is NaN, with which every comparison is false.
 *
 * @param series by the name of their metric
 */
record Metrics(Map<String, List<Series>> series) {
    static final Metrics NONE = new Metrics(Map.of());

    /** Fewer observations say nothing about what is usual. */
    private static final int MIN_OBSERVATIONS = 3;

    static Metrics parse(String page) {
        return new Metrics(PrometheusText.parse(page));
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
        all(histogram + "_bucket")
                .forEach(each -> buckets.merge(PrometheusText.number(each.label("le")), each.value(), Double::sum));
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
