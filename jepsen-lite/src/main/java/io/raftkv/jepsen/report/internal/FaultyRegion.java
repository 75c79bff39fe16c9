package io.raftkv.jepsen.report.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The operations that prove a violation, and those around them. */
final class FaultyRegion {

    /** A candidate for the drawing. A lower rank, and then a shorter distance in events, explains more. */
    private record Candidate(PlottedOperation call, int rank, int distance) {}

    private final PlottedRun run;
    private final List<PlottedOperation> atFault = new ArrayList<>();
    private final Set<Integer> atFaultBegunAt = new HashSet<>();

    FaultyRegion(PlottedRun run, List<Integer> eventsAtFault) {
        this.run = run;
        var events = new HashSet<>(eventsAtFault);
        for (PlottedOperation call : run.calls()) {
            if (events.contains(call.begunAt()) || (call.hasEnded() && events.contains(call.endedAt()))) {
                atFault.add(call);
                atFaultBegunAt.add(call.begunAt());
            }
        }
    }

    boolean isEmpty() {
        return atFault.isEmpty();
    }

    boolean contains(PlottedOperation call) {
        return atFaultBegunAt.contains(call.begunAt());
    }

    long from() {
        return atFault.stream().mapToLong(PlottedOperation::from).min().orElse(0);
    }

    long to() {
        return atFault.stream().mapToLong(PlottedOperation::to).max().orElse(0);
    }

    /**
     * Up to {@code limit} consecutive operations in the order of invocation. They include all operations that prove the
     * violation if these fit, and otherwise the last of them, where the violation became visible. If no operation
     * proves it, they are the last ones of the run, because a run ends when something is found broken.
     */
    List<PlottedOperation> row(int limit) {
        List<PlottedOperation> calls = run.calls();
        if (calls.size() <= limit) {
            return calls;
        }
        int[] blamed = IntStream.range(0, calls.size())
                .filter(at -> contains(calls.get(at)))
                .toArray();
        int middle = blamed.length == 0 ? calls.size() : blamed[blamed.length - 1];
        if (blamed.length > 0 && middle - blamed[0] < limit) {
            middle = (middle + blamed[0]) / 2;
        } else if (blamed.length > 0) {
            middle -= limit / 4;
        }
        int first = Math.clamp(middle - limit / 2, 0, calls.size() - limit);
        return calls.subList(first, first + limit);
    }

    /**
     * Up to {@code limit} operations that explain the violation, in the order of invocation: first those that prove it,
     * then those on the same keys, then all others, the nearest first.
     */
    List<PlottedOperation> nearest(int limit) {
        Set<@Nullable String> keys = new HashSet<>();
        atFault.forEach(call -> keys.add(call.operation().invocation().key()));
        int[] places = atFault.stream()
                .flatMapToInt(call -> IntStream.of(call.begunAt(), call.endedAt()))
                .toArray();
        return run.calls().stream()
                .map(call -> new Candidate(
                        call,
                        contains(call)
                                ? 0
                                : keys.contains(call.operation().invocation().key()) ? 1 : 2,
                        distance(call, places)))
                .sorted(Comparator.comparingInt(Candidate::rank).thenComparingInt(Candidate::distance))
                .limit(limit)
                .map(Candidate::call)
                .sorted(Comparator.comparingInt(PlottedOperation::begunAt))
                .toList();
    }

    private static int distance(PlottedOperation call, int[] places) {
        return IntStream.of(places)
                .map(place -> Math.max(0, Math.max(call.begunAt() - place, place - call.endedAt())))
                .min()
                .orElse(0);
    }

    /** Describes the covered time for a caption. */
    String timeText() {
        return from() == to()
                ? "at " + run.momentText(from())
                : "from " + run.momentText(from()) + " to " + run.momentText(to());
    }
}
