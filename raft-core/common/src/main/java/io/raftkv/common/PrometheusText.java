package io.raftkv.common;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads the text format of Prometheus, as on the page {@code /metrics}. */
public final class PrometheusText {

    private static final Pattern LINE = Pattern.compile("([\\w:]++)(?:\\{(.*)})? (\\S++)(?: \\d++)?", Pattern.DOTALL);
    private static final Pattern LABEL = Pattern.compile("\\G,?(\\w++)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([\"\\\\])");

    private PrometheusText() {}

    /** One line of a metric. */
    public record Series(Map<String, String> labels, double value) {
        /** Empty if the label is missing. */
        public String label(String name) {
            return labels.getOrDefault(name, "");
        }
    }

    /** The series by the name of their metric. Skips all lines that it does not understand. */
    public static Map<String, List<Series>> parse(String page) {
        var all = new HashMap<String, List<Series>>();
        for (var line : page.split("\n", -1)) {
            var parts = LINE.matcher(line);
            if (parts.matches() && !Double.isNaN(number(parts.group(3)))) {
                all.computeIfAbsent(parts.group(1), name -> new ArrayList<>())
                        .add(new Series(labels(parts.group(2) == null ? "" : parts.group(2)), number(parts.group(3))));
            }
        }
        return all;
    }

    private static Map<String, String> labels(String text) {
        var labels = new HashMap<String, String>();
        var label = LABEL.matcher(text);
        while (label.find()) {
            labels.put(label.group(1), ESCAPE.matcher(label.group(2)).replaceAll("$1"));
        }
        return labels;
    }

    /** A value, or the limit of a histogram's bucket; NaN if it is not a number. */
    public static double number(String text) {
        try {
            return text.equals("+Inf") ? Double.POSITIVE_INFINITY : Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
