package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.report.ReportInput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The logs of all servers in one table, between the faults and the operations at fault. It needs lines that begin with their time. */
final class LogTimeline {
    private static final Pattern TIMED = Pattern.compile(" *(-?\\d{1,9}\\.\\d{3}) s  (.*)");
    private static final int MAX_LINES = 400;
    private static final int LONGEST_LINE = 400;

    private record Row(long nanos, String source, String text, String style) {}

    private final ReportInput input;
    private final List<Row> logged = new ArrayList<>();

    LogTimeline(ReportInput input) {
        this.input = input;
        input.logs()
                .forEach((name, log) -> log.lines()
                        .map(TIMED::matcher)
                        .takeWhile(Matcher::matches)
                        .forEach(line -> logged.add(new Row(
                                Math.round(1e9 * Double.parseDouble(line.group(1))), name, line.group(2), ""))));
    }

    boolean isEmpty() {
        return logged.isEmpty();
    }

    void draw(Markup html) {
        List<Event> events = input.history().events();
        var blamed = input.findings().stream()
                .flatMap(finding -> finding.eventsAtFault().stream())
                .distinct()
                .map(events::get)
                .map(event -> new Row(
                        event.timeNanos(),
                        "⚠ process " + event.process() + (event.node() == null ? "" : " at " + event.node()),
                        describe(event),
                        "at-fault"))
                .toList();
        var faults = events.stream()
                .filter(Event::isNemesis)
                .map(event -> new Row(event.timeNanos(), "nemesis", ValueText.fault(event), "nemesis"))
                .toList();
        long end = events.isEmpty() ? 0 : events.getLast().timeNanos();
        var centers = blamed.isEmpty() ? List.of(end) : centers(blamed, faults);
        var nearest = logged.stream()
                .sorted(Comparator.comparingLong(row -> centers.stream()
                        .mapToLong(center -> Math.abs(center - row.nanos()))
                        .min()
                        .orElseThrow()))
                .limit(MAX_LINES)
                .collect(Collectors.toSet());
        html.element(
                "p",
                "Times are those at which the tester read the lines, since the clients began."
                        + (logged.size() > MAX_LINES
                                ? " Shown are the " + MAX_LINES + " of " + logged.size() + " lines nearest to the "
                                        + (blamed.isEmpty() ? "end." : "violation.")
                                : ""));
        Tables.open(
                html,
                "All logs on one time line",
                Column.number("Seconds"),
                Column.text("Source"),
                Column.text("Line"));
        Stream.of(faults.stream(), blamed.stream(), logged.stream().filter(nearest::contains))
                .flatMap(rows -> rows)
                .sorted(Comparator.comparingLong(Row::nanos))
                .forEach(row -> html.open("tr", "class", row.style())
                        .element("td", String.format(Locale.ROOT, "%.3f", row.nanos() / 1e9), "class", "number")
                        .element("td", row.source(), "class", "source")
                        .element("td", ValueText.shortened(row.text(), LONGEST_LINE), "class", "code")
                        .close());
        Tables.close(html);
    }

    /** A write is lost between the operations that prove the loss, most likely at a fault. */
    private static List<Long> centers(List<Row> blamed, List<Row> faults) {
        var span = blamed.stream().mapToLong(Row::nanos).summaryStatistics();
        return Stream.concat(blamed.stream(), faults.stream())
                .map(Row::nanos)
                .filter(time -> time >= span.getMin() && time <= span.getMax())
                .toList();
    }

    private static String describe(Event event) {
        return event.type().name().toLowerCase(Locale.ROOT) + " " + event.function()
                + (event.key() == null ? "" : " of " + event.key()) + " " + PlainJson.write(event.value());
    }
}
