package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A part of a run with the same faults in force, and the availability of the store. An operation belongs to the phase
 * in which it began, whenever it ended, because its client found the store available or not at that time.
 *
 * @param from nanoseconds since the start of the run
 * @param to nanoseconds since the start of the run
 * @param faults in force; empty if there were none
 * @param operations how many began
 * @param served how many of these got a regular answer
 * @param longestGapNanos the longest time in the phase in which clients asked, and none got one
 */
record Phase(long from, long to, String faults, long operations, long served, long longestGapNanos) {

    /** Divides a run at every start and end of a fault. The time before the first answer and the first fault is the start-up. */
    static List<Phase> of(PlottedRun run) {
        Predicate<PlottedOperation> isServed = served(run);
        long[] answers = answers(run);
        long startUp = startUp(run, answers);
        var cuts = new TreeSet<Long>(List.of(firstRequest(run, startUp), run.end()));
        for (FaultInterval fault : run.faults()) {
            if (!fault.isMoment()) {
                cuts.addAll(List.of(fault.from(), fault.to()));
            }
        }
        var times = List.copyOf(cuts);
        var phases = new ArrayList<Phase>();
        for (int at = 0; at + 1 < times.size(); at++) {
            phases.add(between(times.get(at), times.get(at + 1), run, isServed, answers, startUp));
        }
        return phases;
    }

    /** The longest time in which clients asked and none was served, across all phases. */
    static long longestOutageNanos(PlottedRun run) {
        long[] answers = answers(run);
        return longestGap(startUp(run, answers), run.end(), run.calls(), answers);
    }

    private static long[] answers(PlottedRun run) {
        return run.calls().stream()
                .filter(served(run))
                .mapToLong(PlottedOperation::to)
                .sorted()
                .toArray();
    }

    private static long startUp(PlottedRun run, long[] answers) {
        return run.faults().stream()
                .filter(fault -> !fault.isMoment())
                .mapToLong(FaultInterval::from)
                .reduce(answers.length == 0 ? 0 : answers[0], Math::min);
    }

    /** Real servers need seconds to start, in which nobody asks. These would lower the rate of the first phase. */
    private static long firstRequest(PlottedRun run, long startUp) {
        return run.calls().stream().mapToLong(PlottedOperation::from).reduce(startUp, Math::min);
    }

    /** A client reports a failed comparison like an outage, but only an outage also ends other operations with that error. */
    private static Predicate<PlottedOperation> served(PlottedRun run) {
        Set<String> ofOutages = run.calls().stream()
                .filter(call -> call.outcome() != EventType.OK && !isRefusedCas(call))
                .map(Phase::errorOf)
                .collect(Collectors.toSet());
        return call -> call.outcome() == EventType.OK || (isRefusedCas(call) && !ofOutages.contains(errorOf(call)));
    }

    private static boolean isRefusedCas(PlottedOperation call) {
        return call.outcome() == EventType.FAIL
                && call.operation().invocation().function().equals("cas");
    }

    /** Without the names of servers. */
    private static String errorOf(PlottedOperation call) {
        Event end = call.operation().completion();
        return end == null ? "" : String.valueOf(end.error()).replaceAll("\\b[Sn]\\d+\\b", "");
    }

    private static Phase between(
            long from, long to, PlottedRun run, Predicate<PlottedOperation> isServed, long[] answers, long startUp) {
        String faults = run.faults().stream()
                .filter(fault -> !fault.isMoment() && fault.overlaps(from, to))
                .map(FaultInterval::label)
                .collect(Collectors.joining("; "));
        List<PlottedOperation> begun = run.calls().stream()
                .filter(call -> call.from() >= from && (call.from() < to || to == run.end()))
                .toList();
        long served = begun.stream().filter(isServed).count();
        return new Phase(
                from, to, faults, begun.size(), served, longestGap(Math.max(from, startUp), to, run.calls(), answers));
    }

    /** A gap begins with the first request that is open after an answer, and lasts until the next answer. */
    private static long longestGap(long from, long to, List<PlottedOperation> calls, long[] answers) {
        long[] ends = LongStream.concat(
                        LongStream.of(answers).filter(time -> time > from && time < to), LongStream.of(to))
                .toArray();
        long last = from;
        long longest = 0;
        int firstOpen = 0;
        for (long end : ends) {
            while (firstOpen < calls.size() && calls.get(firstOpen).to() <= last) {
                firstOpen++;
            }
            if (firstOpen < calls.size()) {
                longest = Math.max(
                        longest, end - Math.max(last, calls.get(firstOpen).from()));
            }
            last = end;
        }
        return longest;
    }

    long lengthNanos() {
        return to - from;
    }
}
