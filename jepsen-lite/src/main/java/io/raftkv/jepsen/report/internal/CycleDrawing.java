package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.report.Finding;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Draws the cycles of transactions in a finding. It reads them from the explanation, which is all that a verdict has. */
final class CycleDrawing {

    private static final Pattern TITLE = Pattern.compile("G[\\w-]+: a cycle of \\d+ transactions.*");
    private static final Pattern EDGE = Pattern.compile(" {2}(T\\d+) before T\\d+ (\\(\\w+\\): .*)");
    private static final int MAX_LABEL = 140;
    private static final double ROW = 72;
    private static final double BOX = 28;
    private static final double LEFT = 40;
    private static final double MIDDLE = 75;
    private static final double LABELS = 122;

    private CycleDrawing() {}

    /** Draws nothing if the finding has no cycle. */
    static void drawAll(Markup html, Finding finding) {
        List<String> lines = Stream.concat(Stream.of(finding.headline()), finding.details().stream())
                .toList();
        for (int at = 0; at < lines.size(); at++) {
            if (TITLE.matcher(lines.get(at)).matches()) {
                draw(
                        html,
                        lines.get(at),
                        lines.stream()
                                .skip(at + 1L)
                                .takeWhile(line -> line.startsWith(" "))
                                .toList());
            }
        }
    }

    /** One transaction below the other, with an arrow from the last back to the first. */
    private static void draw(Markup html, String title, List<String> lines) {
        List<Matcher> edges =
                lines.stream().map(EDGE::matcher).filter(Matcher::matches).toList();
        html.open("figure", "class", "cycle");
        Svg.open(html, Svg.WIDTH, edges.size() * ROW + 8, title, "The list above has the same dependencies.");
        for (int at = 0; at < edges.size(); at++) {
            String name = edges.get(at).group(1);
            double top = 2 + at * ROW;
            String prefix = "  " + name + ": ";
            Svg.rectangle(html, "call at-fault", LEFT, top, 2 * (MIDDLE - LEFT), BOX);
            Svg.text(html, "server middle", MIDDLE, top + 18, name);
            lines.stream()
                    .filter(line -> line.startsWith(prefix))
                    .findFirst()
                    .ifPresent(line -> Svg.text(
                            html,
                            "tick",
                            LABELS,
                            top + 18,
                            ValueText.shortened(line.substring(prefix.length()), MAX_LABEL)));
            Svg.text(
                    html,
                    "faulty-label",
                    MIDDLE + 12,
                    top + BOX + 26,
                    ValueText.shortened(edges.get(at).group(2), MAX_LABEL));
            String down = "M" + MIDDLE + " " + (top + BOX) + "V" + (top + ROW - 2);
            Svg.path(
                    html,
                    "dependency",
                    down + (at + 1 < edges.size() ? "m-5 -8l5 8l5 -8" : "H10V16H" + (LEFT - 2) + "m-8 -5l8 5l-8 5"));
        }
        Svg.close(html);
        html.element("figcaption", title + ". Each arrow leads to a transaction that must come later.")
                .close();
    }
}
