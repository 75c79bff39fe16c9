package io.raftkv.jepsen.report.internal;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A history prepared for drawings. Times are nanoseconds since the start of the run, or places in the history if it has
 * no times.
 *
 * @param calls the operations of the clients, in the order of invocation
 * @param faults in the order of their starts
 * @param end time of the last event
 * @param timing whether times are known
 * @param flaw why the history does not consist of operations; empty if it does
 */
record PlottedRun(List<PlottedOperation> calls, List<FaultInterval> faults, long end, Timing timing, String flaw) {

    enum Timing {
        NANOSECONDS,
        ORDER_ONLY
    }

    static PlottedRun of(History history) {
        List<Event> events = history.events();
        var timing = events.stream().anyMatch(event -> event.timeNanos() < 0) ? Timing.ORDER_ONLY : Timing.NANOSECONDS;
        long[] times = new long[events.size()];
        long end = 0;
        for (int at = 0; at < times.length; at++) {
            times[at] = timing == Timing.ORDER_ONLY ? at : events.get(at).timeNanos();
            end = Math.max(end, times[at]);
        }
        List<FaultInterval> faults = FaultNotes.faults(events, times, end);
        try {
            return new PlottedRun(calls(history, times, end), faults, end, timing, "");
        } catch (IllegalArgumentException notPaired) {
            // A report about an inconsistent history says so, because that is when it is needed most.
            return new PlottedRun(List.of(), faults, end, timing, String.valueOf(notPaired.getMessage()));
        }
    }

    /** The calls with this outcome. One that never ended counts as {@code info}, as everywhere in a report. */
    List<PlottedOperation> callsThatAre(EventType outcome) {
        return calls.stream().filter(call -> call.outcome() == outcome).toList();
    }

    PlottedRun withFaults(List<FaultInterval> other) {
        return new PlottedRun(calls, other, end, timing, flaw);
    }

    boolean isTimed() {
        return timing == Timing.NANOSECONDS;
    }

    /** A time with all digits that distinguish it from others close to it. */
    String momentText(long time) {
        return isTimed() ? String.format(Locale.ROOT, "%.6f s", time / 1e9) : timeText(time);
    }

    /** A time in seconds with three decimals, as the page of the servers has it. */
    String secondsText(long time) {
        return isTimed() ? String.format(Locale.ROOT, "%.3f s", time / 1e9) : timeText(time);
    }

    /** A time in its shortest form. */
    String timeText(long time) {
        return isTimed() ? ValueText.duration(time) : "event " + time;
    }

    private static List<PlottedOperation> calls(History history, long[] times, long end) {
        int[] completionOf = completions(history.events());
        var calls = new ArrayList<PlottedOperation>();
        for (Operation operation : history.operations()) {
            int begunAt = (int) operation.invokedAt();
            int endedAt = completionOf[begunAt];
            calls.add(new PlottedOperation(
                    operation, begunAt, endedAt, times[begunAt], endedAt < times.length ? times[endedAt] : end));
        }
        return List.copyOf(calls);
    }

    /** For the place of each invocation, the place of its completion, or the number of events. */
    private static int[] completions(List<Event> events) {
        int[] completionOf = new int[events.size()];
        Map<Integer, Integer> underWay = new HashMap<>();
        for (int at = 0; at < completionOf.length; at++) {
            completionOf[at] = completionOf.length;
            Event event = events.get(at);
            if (event.type() == EventType.INVOKE) {
                underWay.put(event.process(), at);
            } else {
                Integer begunAt = underWay.remove(event.process());
                if (begunAt != null) {
                    completionOf[begunAt] = at;
                }
            }
        }
        return completionOf;
    }
}
