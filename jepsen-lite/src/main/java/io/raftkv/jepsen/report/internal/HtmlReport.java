package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.report.ReportInput;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes a run as a single HTML page that needs no other files; a violation can have a second one, on which the reader
 * steps through what the servers did. First comes the verdict, then the command that repeats the
 * run, the findings, and the history. The page is also well-formed XML, works on paper and with the keyboard, and
 * follows the reader's choice of light or dark.
 */
public final class HtmlReport {

    /** The most findings with an enlarged drawing. */
    private static final int MAX_ENLARGEMENTS = 4;

    private static final int LINES_OF_LOG = 50;
    private static final int LONGEST_LINE_OF_LOG = 400;

    /** Name of the page that plays back what the servers did. */
    private static final String SERVERS_PAGE = "servers.html";

    private final ReportInput input;
    private final PlottedRun run;
    private final Markup html = new Markup();

    private HtmlReport(ReportInput input) {
        this.input = input;
        this.run = Blame.marked(PlottedRun.of(input.history()), input.findings());
    }

    /**
     * Writes {@code index.html} atomically, so a reader sees either the old page or the new one. If there is a recording,
     * writes {@code servers.html} first, and otherwise deletes it.
     *
     * @param directory for the page; created if it does not exist
     * @return the written page
     * @throws IOException if it cannot be written
     */
    public static Path write(ReportInput input, Path directory) throws IOException {
        Files.createDirectories(directory);
        if (input.recording().isEmpty()) {
            Files.deleteIfExists(directory.resolve(SERVERS_PAGE));
        } else {
            Pages.write(ExplorerPage.of(input.recording()), directory.resolve(SERVERS_PAGE));
        }
        return Pages.write(page(input), directory.resolve("index.html"));
    }

    /** The text of the page. */
    static String page(ReportInput input) {
        var report = new HtmlReport(ServerNames.unified(input));
        report.document();
        return report.html.toString();
    }

    private void document() {
        Pages.open(
                html,
                input.verdict() + ": " + input.title(),
                Map.of(
                        Pages.TITLE, input.title(),
                        Pages.VERDICT, input.verdict().toString()));
        header();
        html.open("main");
        findings();
        versions();
        if (run.flaw().isEmpty()) {
            plots();
            timeline();
            figures();
        } else {
            section("flaw", "The history cannot be read");
            html.element("p", run.flaw()).close();
        }
        configuration();
        messages();
        logs();
        html.close();
        Pages.close(html);
    }

    private void header() {
        Conclusion verdict = input.verdict();
        html.open("header");
        html.open("p", "class", "verdict " + verdict, "id", "verdict")
                .element("span", Outcomes.symbol(verdict), "class", "symbol", "aria-hidden", "true")
                .element("strong", verdict.toString())
                .element("span", verdictInWords(), "class", "reason")
                .close();
        html.element("h1", input.title());
        if (!input.reproduction().isEmpty()) {
            html.open("section", "id", "reproduce", "aria-labelledby", "reproduce-title")
                    .element("h2", "Run it again", "id", "reproduce-title");
            command(input.reproduction());
            input.furtherCommands().forEach((purpose, command) -> {
                html.element("p", purpose + ":");
                command(command);
            });
            html.close();
        }
        if (!input.recording().isEmpty()) {
            html.open("p", "id", "servers")
                    .element("a", "Step through what the servers did", "href", SERVERS_PAGE)
                    .text(" forwards and backwards, with the rules and the code that they applied. The page is the"
                            + " file "
                            + SERVERS_PAGE + " beside this one, and needs no server.")
                    .close();
        }
        html.open("nav", "aria-label", "Sections").open("ul");
        link("findings", "Findings");
        if (!input.versions().isEmpty()) {
            link("versions", "Versions");
        }
        if (run.flaw().isEmpty()) {
            link("rate", "Rate");
            link("latency", "Latency");
            link("timeline", "Timeline");
            link("availability", "Availability");
            link("counts", "Counts");
        }
        link("configuration", "Configuration");
        if (!input.messageDiagram().isEmpty()) {
            link("messages", "Messages");
        }
        if (!input.logs().isEmpty()) {
            link("logs", "Logs");
        }
        html.close().close().close();
    }

    private void command(String command) {
        html.open("div", "class", "command")
                .open("pre", "tabindex", "0")
                .element("code", command)
                .close()
                .element("button", "Copy", "type", "button", "hidden", "hidden")
                .close();
    }

    private void link(String section, String text) {
        html.open("li").element("a", text, "href", "#" + section).close();
    }

    private String verdictInWords() {
        int checkers = input.findings().size();
        long invalid = count(Conclusion.VIOLATION);
        return switch (input.verdict()) {
            case VIOLATION ->
                invalid + " of " + ValueText.count(checkers, "checker", "checkers") + " found a violation";
            case GOOD ->
                checkers == 1 ? "the checker found no violation" : "all " + checkers + " checkers found no violation";
            case UNKNOWN ->
                checkers == 0
                        ? "nothing was checked"
                        : count(Conclusion.UNKNOWN) + " of " + ValueText.count(checkers, "checker", "checkers")
                                + " could not decide";
        };
    }

    private long count(Conclusion conclusion) {
        return input.findings().stream()
                .filter(finding -> finding.conclusion() == conclusion)
                .count();
    }

    private void section(String id, String title) {
        html.open("section", "id", id, "aria-labelledby", id + "-title").element("h2", title, "id", id + "-title");
    }

    private void findings() {
        section("findings", "What was found");
        if (input.findings().isEmpty()) {
            html.element("p", "No checker looked at this run.");
        }
        for (Finding finding : worstFirst()) {
            html.open("article", "class", "finding " + finding.conclusion());
            html.open("h3")
                    .element("span", Outcomes.symbol(finding.conclusion()), "class", "symbol", "aria-hidden", "true")
                    .text(" " + finding.conclusion() + ": " + finding.checker())
                    .close();
            html.element("p", finding.headline(), "class", "headline");
            if (!finding.details().isEmpty()) {
                html.open("ul");
                finding.details().forEach(detail -> html.element("li", detail));
                html.close();
                CycleDrawing.drawAll(html, finding);
            }
            if (finding.conclusion() == Conclusion.VIOLATION && !run.calls().isEmpty()) {
                new Blame(run, finding).lines().forEach(line -> html.element("p", line, "class", "blame"));
            }
            html.close();
        }
        html.close();
    }

    private void versions() {
        if (!input.versions().isEmpty()) {
            section("versions", "The key on each member");
            html.element("p", "What the stores held when the violation was seen. Marked ⚠: the members differ.");
            StoreViolation.table(html, input.versions());
            html.close();
        }
    }

    private List<Finding> worstFirst() {
        return Stream.of(Conclusion.VIOLATION, Conclusion.UNKNOWN, Conclusion.GOOD)
                .flatMap(conclusion -> input.findings().stream().filter(finding -> finding.conclusion() == conclusion))
                .toList();
    }

    private void plots() {
        section("rate", "Operations per second");
        if (canPlot()) {
            var plot = new RatePlot(run);
            html.open("figure");
            plot.draw(html);
            html.open("figcaption").text("By the time at which they ended, averaged over " + plot.resolution() + ". ");
            bandsInWords();
            Outcomes.legend(html);
            html.close().close();
        }
        html.close();

        section("latency", "Latency");
        if (canPlot()) {
            html.open("figure");
            new LatencyPlot(run).draw(html);
            html.open("figcaption").text("A mark where each operation began, as high as it took long. ");
            bandsInWords();
            Outcomes.legend(html);
            html.close().close();
            Tables.latencies(html, run);
        }
        html.close();
    }

    /** Whether there is anything to draw over time; otherwise writes the reason. */
    private boolean canPlot() {
        if (run.calls().isEmpty()) {
            html.element("p", "No client did anything.");
        } else if (!run.isTimed()) {
            html.element("p", "The history tells the order of events, but not when they happened.");
        }
        return run.isTimed() && !run.calls().isEmpty();
    }

    private void bandsInWords() {
        if (!run.faults().isEmpty()) {
            html.text("Shaded: a fault was in force."
                    + (run.faults().stream().anyMatch(FaultInterval::isBlamed)
                            ? " Marked ⚠: the faults of the violation."
                            : ""));
            int withoutLabel = new FaultBands(run.faults(), new TimeAxis(0, run.end(), Svg.PLOT_LEFT, Svg.PLOT_RIGHT))
                    .withoutLabel();
            if (withoutLabel > 0) {
                html.text(" " + ValueText.count(withoutLabel, "fault has", "faults have")
                        + " no label for lack of space; the table of faults has them all.");
            }
        }
    }

    private void timeline() {
        section("timeline", "Timeline");
        if (run.calls().isEmpty()) {
            html.element("p", "No client did anything.").close();
            return;
        }
        List<Finding> blaming = input.findings().stream()
                .filter(finding -> finding.conclusion() != Conclusion.GOOD)
                .filter(finding -> !new FaultyRegion(run, finding.eventsAtFault()).isEmpty())
                .toList();
        var region = new FaultyRegion(
                run, blaming.isEmpty() ? List.of() : blaming.getFirst().eventsAtFault());
        var timeline = new Timeline(run, region);
        html.open("figure");
        timeline.draw(html);
        html.open("figcaption").text(timeline.leftOut() + " ");
        if (!region.isEmpty()) {
            html.text("Marked ⚠: the violation, " + region.timeText() + ".");
        }
        html.text(" A client that does not know what became of its operation goes on as another process.");
        Outcomes.legend(html);
        html.close().close();
        for (Finding finding : blaming.subList(0, Math.min(MAX_ENLARGEMENTS, blaming.size()))) {
            enlargement(finding);
        }
        if (blaming.size() > MAX_ENLARGEMENTS) {
            html.element(
                    "p",
                    "Enlarged are the first " + MAX_ENLARGEMENTS + " of " + blaming.size()
                            + " findings that blame operations.");
        }
        html.close();
    }

    private void enlargement(Finding finding) {
        var region = new FaultyRegion(run, finding.eventsAtFault());
        var enlargement = new Enlargement(run, region);
        html.element("h3", "Enlarged: " + finding.checker());
        html.element("p", finding.headline());
        html.open("figure");
        enlargement.draw(html);
        html.open("figcaption")
                .text("Time goes down. Each beginning and each end has a row of its own: the order counts, distances"
                        + " mean nothing. Shown: "
                        + enlargement.selection() + ". Marked ⚠: at fault.");
        Outcomes.legend(html);
        html.close().close();
        enlargement.table(html);
    }

    private void figures() {
        section("availability", "Availability");
        if (run.isTimed() && !run.calls().isEmpty()) {
            html.element(
                    "p",
                    "An operation counts for the phase in which it began. It was served if it succeeded, or if its comparison failed."
                            + " In an outage, clients ask and none is served. The start-up is left out.");
            html.element(
                    "p",
                    "The longest outage of the run lasted " + ValueText.duration(Phase.longestOutageNanos(run)) + ".");
            Tables.phases(html, run);
        } else {
            canPlot();
        }
        if (run.faults().isEmpty()) {
            html.element("p", "There were no faults.");
        } else {
            Tables.faults(html, run);
        }
        html.close();

        section("counts", "Counts");
        Tables.counts(html, run);
        Tables.errors(html, run);
        html.close();
    }

    private void configuration() {
        section("configuration", "Configuration");
        if (input.configuration().isEmpty()) {
            html.element("p", "Nothing is known of it.");
        } else {
            Tables.configuration(html, input.configuration());
        }
        html.close();
    }

    private void logs() {
        if (input.logs().isEmpty()) {
            return;
        }
        section("logs", "Logs");
        var timeline = new LogTimeline(input);
        if (!timeline.isEmpty()) {
            timeline.draw(html);
        }
        input.logs().forEach((name, log) -> {
            List<String> lines = log.lines().toList();
            String end = lines.subList(Math.max(0, lines.size() - LINES_OF_LOG), lines.size()).stream()
                    .map(line -> ValueText.shortened(line, LONGEST_LINE_OF_LOG))
                    .collect(Collectors.joining("\n"));
            html.open("details")
                    .element("summary", name + ": the end of its log")
                    .element("pre", end, "tabindex", "0", "class", "diagram")
                    .open("p")
                    .element("a", "More in logs/" + name + ".log", "href", Pages.link("logs/" + name + ".log"))
                    .close()
                    .close();
        });
        html.close();
    }

    private void messages() {
        if (!input.messageDiagram().isEmpty()) {
            section("messages", "Messages");
            MessageFigure.write(input.messageDiagram(), html);
            html.close();
        }
    }
}
