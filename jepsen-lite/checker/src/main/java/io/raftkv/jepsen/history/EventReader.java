package io.raftkv.jepsen.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the events of a text, remembers the line of each, and checks that every completion belongs to an invocation.
 */
final class EventReader {
    private final String text;
    private final List<Event> events = new ArrayList<>();
    private final List<Integer> lines = new ArrayList<>();

    /** @param notBefore the latest start time among the operations that had already succeeded when this one was invoked */
    private record Begun(Event invocation, long notBefore) {}

    /** By process. */
    private final Map<Integer, Begun> underWay = new HashMap<>();

    /** The latest time at which an operation began that has succeeded; -1 without times. */
    private long latestBegin = -1;

    private int offset;
    private int line = 1;

    EventReader(String text) {
        this.text = text;
    }

    /** Says where the next event begins, or where an error is. */
    void at(int place) {
        if (place < offset) {
            offset = 0;
            line = 1;
        }
        for (; offset < place; offset++) {
            if (text.charAt(offset) == '\n') {
                line++;
            }
        }
    }

    /** The line of the place that was named last, from 1. */
    int line() {
        return line;
    }

    /**
     * Adds the event at this place.
     *
     * @throws MalformedEventException if it contradicts the events before it
     */
    void add(Event event) throws MalformedEventException {
        pair(event);
        events.add(event);
        lines.add(line);
    }

    HistoryFile file(String name) {
        return new HistoryFile(
                name,
                new History(events),
                lines.stream().mapToInt(Integer::intValue).toArray());
    }

    /** Without this check, a missing line would shift all later completions, and the result would be judged. */
    private void pair(Event event) throws MalformedEventException {
        if (event.isNemesis()) {
            return;
        }
        Begun begun = underWay.get(event.process());
        if (event.type() == EventType.INVOKE) {
            if (begun != null) {
                throw MalformedEventException.expected(
                        "the end of " + begun.invocation().function() + " by process " + event.process(),
                        "another invocation by it");
            }
            underWay.put(event.process(), new Begun(event, latestBegin));
        } else {
            if (begun == null) {
                throw MalformedEventException.expected(
                        "an invocation by process " + event.process(),
                        event.type().text() + " of something that it never began");
            }
            if (!begun.invocation().function().equals(event.function())) {
                throw MalformedEventException.expected(
                        "the end of " + begun.invocation().function() + " by process " + event.process(),
                        "that of " + event.function());
            }
            String key = begun.invocation().key();
            if (key != null && event.key() != null && !key.equals(event.key())) {
                throw MalformedEventException.expected("the key " + key + " of its invocation", event.key());
            }
            if (event.type() == EventType.OK) {
                requireOrderOfTimes(begun, event);
            }
            underWay.remove(event.process());
        }
    }

    /**
     * Only the order of events is judged, so the logs of several clients must not just be appended to each other. Times that
     * are a little out of order, as Jepsen's are, never put one whole operation before another.
     */
    private void requireOrderOfTimes(Begun begun, Event completion) throws MalformedEventException {
        if (completion.timeNanos() >= 0 && completion.timeNanos() < begun.notBefore()) {
            throw MalformedEventException.expected(
                    "events in the order of their times (sort them, or remove the times if the clocks differ)",
                    "an operation that ended before an earlier one began");
        }
        latestBegin = Math.max(latestBegin, begun.invocation().timeNanos());
    }
}
