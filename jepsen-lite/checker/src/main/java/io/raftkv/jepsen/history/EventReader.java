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

    /** For each process the function that it has begun. */
    private final Map<Integer, String> underWay = new HashMap<>();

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
        String begun = underWay.get(event.process());
        if (event.type() == EventType.INVOKE) {
            if (begun != null) {
                throw MalformedEventException.expected(
                        "the end of " + begun + " by process " + event.process(), "another invocation by it");
            }
            underWay.put(event.process(), event.function());
        } else {
            if (begun == null) {
                throw MalformedEventException.expected(
                        "an invocation by process " + event.process(),
                        event.type().text() + " of something that it never began");
            }
            if (!begun.equals(event.function())) {
                throw MalformedEventException.expected(
                        "the end of " + begun + " by process " + event.process(), "that of " + event.function());
            }
            underWay.remove(event.process());
        }
    }
}
