package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.run.TestResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The runs of one command for a CI service: as JUnit XML, and as a summary for a job's page on GitHub. */
public final class CiReport {
    /** The name of the file with {@link #junitXml}. */
    public static final String JUNIT_FILE = "junit.xml";

    /** GitHub refuses a summary of more than 1 MiB. */
    private static final int MAX_ROWS = 200;

    private static final int MAX_TEXT = 150_000;
    private static final int LONGEST_EXPLANATION = 10_000;

    /** The element is that of JUnit for a run that is not good. */
    private record Row(String name, String verdict, String element, double seconds, String details) {}

    private final String title;
    private final List<Row> rows = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private String headline = "";

    /** A report without runs. */
    public CiReport(String title) {
        this.title = title;
    }

    /**
     * Adds a run.
     *
     * @param again the command that repeats it
     */
    public void add(TestResult result, double seconds, String again) {
        String details = result.findings().stream()
                .sorted(Comparator.comparing(finding -> finding.verdict().conclusion() != result.conclusion()))
                .map(finding -> finding.verdict().conclusion() + ": " + finding.check() + ": "
                        + finding.verdict().explanation())
                .collect(Collectors.joining("\n", "", "\nagain: " + again));
        String name = "seed " + result.spec().seed() + ": " + result.spec().workload()
                + (result.spec().sequence().isEmpty()
                        ? " under " + result.spec().nemesis()
                        : "");
        String element = result.isGood() ? "" : result.isViolated() ? "failure" : "skipped";
        rows.add(new Row(name, result.conclusion().toString(), element, seconds, details));
    }

    /** Adds the reason why the test has no verdict. */
    public void addError(String reason) {
        rows.add(new Row("the test", Conclusion.UNKNOWN.toString(), "error", 0, reason));
    }

    /** Adds the verdict of a command without a violation. It is a test case of its own unless a good run shows the same. */
    public void conclude(Verdict verdict) {
        headline = verdict.explanation();
        if (!(verdict instanceof Verdict.Valid)) {
            addError(headline);
        } else if (count("") == 0) {
            rows.add(new Row("the test", Conclusion.GOOD.toString(), "", 0, headline));
        }
    }

    /** A copy for the time until the command ends. It is what CI finds if the command is killed. */
    public CiReport unfinished() {
        var copy = new CiReport(title);
        copy.rows.addAll(rows);
        copy.notes.addAll(notes);
        copy.addError(
                "the command has not finished; if it no longer runs, it was refused, or killed, perhaps by a time limit");
        return copy;
    }

    /** Adds a text to the summary. */
    public void addNote(String text) {
        notes.add(text);
    }

    /** Writes {@code junit.xml} and {@code summary.md}. */
    public void writeTo(Path directory) throws IOException {
        Files.writeString(directory.resolve(JUNIT_FILE), junitXml());
        Files.writeString(directory.resolve("summary.md"), summary());
    }

    /** One test case for each run. A run without a verdict counts as skipped. */
    public String junitXml() {
        var xml = new Markup("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
        xml.open(
                "testsuite",
                "name",
                title,
                "tests",
                "" + rows.size(),
                "failures",
                "" + count("failure"),
                "errors",
                "" + count("error"),
                "skipped",
                "" + count("skipped"),
                "time",
                seconds(rows.stream().mapToDouble(Row::seconds).sum()));
        for (Row row : rows) {
            xml.open("testcase", "classname", title, "name", row.name(), "time", seconds(row.seconds()));
            if (row.element().isEmpty()) {
                xml.element("system-out", row.details());
            } else {
                xml.element(
                        row.element(),
                        row.details(),
                        "message",
                        row.details().lines().findFirst().orElse(""));
            }
            xml.close();
        }
        return xml.element("system-out", (headline + "\n" + String.join("\n", notes)).strip())
                .close()
                .toString();
    }

    /** HTML within Markdown. Text from users stands only in elements in which GitHub interprets no Markdown. */
    public String summary() {
        String verdict = count("failure") > 0 ? "violation" : count("error") > 0 || count("") == 0 ? "unknown" : "good";
        var html = new Markup("\n");
        html.element("h3", verdict + ": " + (title + (headline.isEmpty() ? "" : ": " + headline)).replace('\n', ' '));
        html.open("table")
                .open("tr")
                .element("th", "run")
                .element("th", "verdict")
                .element("th", "seconds")
                .close();
        for (Row row : rows.subList(Math.max(0, rows.size() - MAX_ROWS), rows.size())) {
            html.open("tr")
                    .element("td", row.name())
                    .element("td", row.verdict())
                    .element("td", seconds(row.seconds()))
                    .close();
        }
        html.close();
        var failures = rows.stream()
                .filter(row -> Set.of("failure", "error").contains(row.element()))
                .map(Row::details);
        var doubts = rows.stream()
                .filter(row -> row.element().equals("skipped"))
                .map(row ->
                        row.name() + ": " + row.details().lines().findFirst().orElse(""));
        int length = 0;
        for (String text : Stream.of(failures, notes.stream(), doubts)
                .flatMap(texts -> texts)
                .toList()) {
            String shown = ValueText.shortened(text, LONGEST_EXPLANATION);
            length += shown.length();
            if (length > MAX_TEXT) {
                html.text("\n").element("p", "The rest is in " + JUNIT_FILE + ".");
                break;
            }
            html.text("\n").element("pre", shown);
        }
        return html + "\n";
    }

    private long count(String element) {
        return rows.stream().filter(row -> row.element().equals(element)).count();
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.1f", seconds);
    }
}
