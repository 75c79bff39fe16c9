package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.run.TestResult;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The part of a run that explains a violation.
 *
 * @param from the first moment, in nanoseconds since the start of the run
 * @param to the last moment, which may be after the end of the run
 * @param centers the most important moments in it
 * @param text describes the part
 */
public record ViolationTime(long from, long to, List<Long> centers, String text) {

    private static final long MARGIN_NANOS = 500_000_000;
    private static final long BEFORE_THE_END_NANOS = 10_000_000_000L;

    public static ViolationTime of(List<TestResult.Finding> findings, History history) {
        long end = history.events().stream().mapToLong(Event::timeNanos).max().orElse(0);
        List<TestResult.Finding> violated = findings.stream()
                .filter(finding -> finding.verdict() instanceof Verdict.Invalid)
                .toList();
        if (violated.stream().anyMatch(finding -> finding.check().equals(TestResult.Finding.GUARANTEES_OF_RAFT))) {
            return endOfRun(end, "a guarantee of Raft was broken").since(firstNamed(violated, history));
        }
        if (violated.stream().anyMatch(finding -> finding.check().equals(TestResult.Finding.SERVERS))) {
            return endOfRun(end, "a server failed");
        }
        var lost = violated.stream()
                .map(finding -> (Verdict.Invalid) finding.verdict())
                .filter(invalid ->
                        invalid.kinds().contains("lost") && invalid.events().size() > 1)
                .findFirst();
        if (lost.isPresent()) {
            return sinceLoss(history, lost.get().events());
        }
        // A wrong answer becomes visible when it arrives, so the latest end among the named operations counts.
        long seen = violated.stream()
                .map(finding -> (Verdict.Invalid) finding.verdict())
                .filter(invalid -> !invalid.events().isEmpty())
                .findFirst()
                .map(invalid ->
                        history.events().get(Collections.max(invalid.events())).timeNanos())
                .orElse(end);
        return history.events().stream()
                .filter(event -> event.process() == Event.NEMESIS)
                .filter(event ->
                        event.value() instanceof Map<?, ?> && !event.function().equals("heal"))
                .mapToLong(Event::timeNanos)
                .filter(time -> time <= seen)
                .max()
                .stream()
                .mapToObj(fault -> sinceFault(fault, seen))
                .findFirst()
                .orElseGet(() -> new ViolationTime(
                        Math.max(0, seen - BEFORE_THE_END_NANOS),
                        seen + MARGIN_NANOS,
                        List.of(seen),
                        "Until the violation was seen, at " + ValueText.duration(seen) + "."));
    }

    private static ViolationTime endOfRun(long end, String reason) {
        return new ViolationTime(
                Math.max(0, end - BEFORE_THE_END_NANOS),
                Long.MAX_VALUE,
                List.of(end),
                "The end of the run, where " + reason + ".");
    }

    private static OptionalLong firstNamed(List<TestResult.Finding> violated, History history) {
        return violated.stream()
                .flatMap(finding -> ((Verdict.Invalid) finding.verdict()).events().stream())
                .mapToLong(place -> history.events().get(place).timeNanos())
                .min();
    }

    /** The same from the first write that was lost, if there is one. */
    private ViolationTime since(OptionalLong written) {
        return written.isEmpty()
                ? this
                : new ViolationTime(
                        Math.max(0, written.getAsLong() - MARGIN_NANOS),
                        to,
                        List.of(written.getAsLong(), centers.getLast()),
                        text + " It begins with the first write that was lost.");
    }

    /** A lost write is missed much later, but the messages that should have carried it were sent at once. */
    private static ViolationTime sinceLoss(History history, List<Integer> named) {
        long written = history.events().get(Collections.min(named)).timeNanos();
        long seen = history.events().get(Collections.max(named)).timeNanos();
        return new ViolationTime(
                Math.max(0, written - MARGIN_NANOS),
                seen + MARGIN_NANOS,
                List.of(written, seen),
                "From the write that was lost, at " + ValueText.duration(written) + ", until it was missed, at "
                        + ValueText.duration(seen) + ".");
    }

    private static ViolationTime sinceFault(long fault, long seen) {
        return new ViolationTime(
                Math.max(0, fault - MARGIN_NANOS),
                seen + MARGIN_NANOS,
                List.of(fault, seen),
                "From the last start or end of a fault, at " + ValueText.duration(fault)
                        + ", until the violation was seen, at " + ValueText.duration(seen) + ".");
    }

    /** The distance in nanoseconds to the nearest of the most important moments. */
    public long distance(long time) {
        return centers.stream()
                .mapToLong(center -> Math.abs(center - time))
                .min()
                .orElse(0);
    }
}
