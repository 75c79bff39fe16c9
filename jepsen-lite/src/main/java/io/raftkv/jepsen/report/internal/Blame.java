package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.checker.Conclusion;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.report.Finding;
import io.raftkv.jepsen.run.internal.Recorder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The operations that a violation has harmed, and the faults that were in force. Both pages of a report say the same about them. */
final class Blame {

    private static final int MAX_NAMED = 4;
    private static final int LONGEST_OPERATION = 80;

    private final PlottedRun run;
    private final List<PlottedOperation> harmed;

    /** The event with which the violation has ended the run, if it has. */
    private final Optional<FaultInterval> stop;

    private final long from;
    private final long seen;

    Blame(PlottedRun run, Finding violation) {
        this.run = run;
        var region = new FaultyRegion(run, violation.eventsAtFault());
        this.harmed = run.calls().stream().filter(region::contains).toList();
        this.stop = run.faults().stream()
                .filter(fault -> fault.name().equals(Recorder.VIOLATION)
                        && fault.target().equals(violation.checker()))
                .findFirst();
        this.seen = stop.map(FaultInterval::from).orElse(harmed.isEmpty() ? run.end() : region.to());
        this.from = harmed.isEmpty() ? seen : region.from();
    }

    /** The same run, in which the faults of its violations are marked. */
    static PlottedRun marked(PlottedRun run, List<Finding> findings) {
        var blamed = findings.stream()
                .filter(finding -> finding.conclusion() == Conclusion.VIOLATION)
                .flatMap(finding -> new Blame(run, finding).faults().stream())
                .collect(Collectors.toSet());
        return run.withFaults(run.faults().stream()
                .map(fault ->
                        blamed.contains(fault) || fault.name().equals(Recorder.VIOLATION) ? fault.blamed() : fault)
                .toList());
    }

    /** The faults that no store survives if there were any, and otherwise all between the first operation and the violation. */
    private List<FaultInterval> faults() {
        return fatalFaults().orElseGet(() -> inForce(from, seen));
    }

    /** Disks that lied about the first harmed operation, and the loss of power that has destroyed it. */
    private Optional<List<FaultInterval>> fatalFaults() {
        return lossesDuringLies()
                .filter(both -> !harmed.isEmpty()
                        && harmed.getFirst().to() >= both.getFirst().from()
                        && harmed.getFirst().from() <= both.getLast().from())
                .findFirst();
    }

    /** Each loss of power before the violation while the disks lied, after that lie. */
    private Stream<List<FaultInterval>> lossesDuringLies() {
        return faultsThat(fault -> fault.target().startsWith("disk-lie all")).stream()
                .flatMap(lie -> faultsThat(loss -> loss.label().matches(".*power-loss[ -]all")
                                && loss.from() >= lie.from()
                                && loss.from() <= Math.min(lie.to(), seen))
                        .stream()
                        .map(loss -> List.of(lie, loss)));
    }

    private List<FaultInterval> inForce(long begin, long end) {
        return faultsThat(fault -> !fault.isMoment() && fault.from() <= end && fault.to() >= begin);
    }

    private List<FaultInterval> faultsThat(Predicate<FaultInterval> property) {
        return run.faults().stream().filter(property).toList();
    }

    /** Whole sentences: first about the operations, then about the faults. */
    List<String> lines() {
        var lines = new ArrayList<String>();
        // The last one has revealed the violation.
        harmed.stream()
                .filter(call -> harmed.indexOf(call) < MAX_NAMED - 1 || call.equals(harmed.getLast()))
                .forEach(call -> lines.add(sentenceAbout(call)));
        if (harmed.size() > MAX_NAMED) {
            lines.add(ValueText.count(harmed.size() - MAX_NAMED, "more operation is", "more operations are")
                    + " marked in the timeline.");
        } else if (harmed.isEmpty()) {
            lines.add("It concerns no single operation of a client, and was seen "
                    + (stop.isPresent() ? "at " : "at or after the last event, at ") + run.secondsText(seen) + ".");
        }
        lines.add(fatalFaults().map(this::sentenceAboutFatal).orElseGet(this::sentenceAboutFaults));
        if (fatalFaults().isEmpty()) {
            lossesDuringLies()
                    .findFirst()
                    .ifPresent(both ->
                            lines.add("At " + run.secondsText(both.getLast().from())
                                    + ", all servers lost power while their disks only pretended to store their writes. No store can"
                                    + " survive that, so it may explain the violation."));
        }
        return lines;
    }

    private String sentenceAbout(PlottedOperation call) {
        String end = !call.hasEnded()
                ? "began at " + run.secondsText(call.from()) + " and never ended"
                : (call.outcome() == EventType.OK
                                ? (isRead(call) ? "was answered" : "was acknowledged")
                                : call.outcome() == EventType.FAIL ? "failed" : "ended with an unknown outcome")
                        + " at " + run.secondsText(call.to());
        String node = call.operation().invocation().node();
        List<FaultInterval> meanwhile = inForce(call.from(), call.to());
        return "Process " + call.process() + "'s " + ValueText.shortened(ValueText.call(call), LONGEST_OPERATION)
                + (node == null ? "" : " at " + node) + " " + end + ", "
                + (meanwhile.isEmpty()
                        ? "with no fault in force"
                        : meanwhile.stream()
                                .map(FaultInterval::label)
                                .distinct()
                                .limit(MAX_NAMED)
                                .collect(Collectors.joining("; ", "during ", "")))
                + ".";
    }

    private static boolean isRead(PlottedOperation call) {
        return call.operation().invocation().function().endsWith("read");
    }

    private String sentenceAboutFatal(List<FaultInterval> lieAndLoss) {
        return "From " + run.secondsText(lieAndLoss.getFirst().from())
                + " on, all disks only pretended to store their writes, and the power loss at "
                + run.secondsText(lieAndLoss.getLast().from())
                + " destroyed these. No store can survive this fault, so the violation shows no bug.";
    }

    private String sentenceAboutFaults() {
        List<FaultInterval> active = inForce(from, seen);
        if (!active.isEmpty()) {
            return "In force "
                    + (from == seen ? "then" : "from " + run.secondsText(from) + " to " + run.secondsText(seen)) + ": "
                    + latestOf(active) + ".";
        }
        List<FaultInterval> earlier = inForce(0, from);
        return earlier.isEmpty()
                ? "The schedule had had no fault."
                : "No fault of the schedule was in force then. Earlier: " + latestOf(earlier) + ".";
    }

    private String latestOf(List<FaultInterval> faults) {
        int leftOut = Math.max(0, faults.size() - MAX_NAMED);
        return (leftOut == 0 ? "" : ValueText.count(leftOut, "fault", "faults") + " before these; ")
                + faults.stream()
                        .skip(leftOut)
                        .map(fault -> fault.label() + ", from " + run.secondsText(fault.from()) + " to "
                                + run.secondsText(fault.to()))
                        .collect(Collectors.joining("; "));
    }
}
