package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.sim.Trace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the servers did around a violation, for the explorer. */
public final class ServerRecording {

    /** More lines about the violation would hide the rest; the report has them all. */
    private static final int MAX_LINES = 6;

    private ServerRecording() {}

    /**
     * The text of the recording. It is empty for a run that broke no promise, and if the steps of the servers are
     * unknown.
     *
     * @param title of the run
     */
    public static String of(String title, List<TestResult.Finding> findings, History history, RunTrace runTrace) {
        Optional<ServerNames> names = ServerNames.of(runTrace.logs());
        List<Finding> violations = findings.stream()
                .filter(finding -> finding.verdict() instanceof Verdict.Invalid)
                .map(Finding::of)
                .map(finding -> names.map(own -> own.in(finding)).orElse(finding))
                .toList();
        if (violations.isEmpty()) {
            return "";
        }
        var when = ViolationTime.of(findings, history);
        var run = PlottedRun.of(names.map(own ->
                        new History(history.events().stream().map(own::in).toList()))
                .orElse(history));
        String found = violations.stream()
                .flatMap(violation -> Stream.concat(
                        Stream.concat(Stream.of(violation.headline()), violation.details().stream())
                                .limit(MAX_LINES),
                        new Blame(run, violation).lines().stream()))
                .map(String::strip)
                .collect(Collectors.joining("\n\n"));
        var heading = new Recording.Heading(
                title, "", found + "\n\n" + when.text() + " The rest of the run is left out.", "");
        var notes = new ArrayList<Trace.Event>();
        violations.stream()
                .flatMap(violation -> violation.eventsAtFault().stream())
                .distinct()
                .sorted()
                .map(history.events()::get)
                .forEach(event -> notes.add(new Trace.Event.Note(event.timeNanos(), text(event))));
        notes.add(new Trace.Event.Broken(when.centers().getLast(), found));
        long from = notes.stream().mapToLong(Trace.Event::time).reduce(when.from(), Math::min);
        return runTrace.recording(from, when.to(), heading, notes);
    }

    /** An event of an operation that proves the violation. */
    private static String text(Event event) {
        String operation = event.function()
                + (event.key() == null ? "" : " " + event.key())
                + (event.value() == null && event.type() == EventType.INVOKE
                        ? ""
                        : " " + ValueText.value(event.value()));
        String phase = event.type() == EventType.INVOKE
                ? "begins"
                : "ends with " + event.type().text();
        return "Client process " + event.process() + " " + phase + ": " + ValueText.shortened(operation, 200);
    }
}
