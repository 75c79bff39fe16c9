package io.raftkv.server.localcluster.live;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The latest events of a cluster, in bounded memory. Of earlier ones, only their effect is kept. */
final class History {

    static final int MAX_EVENTS = 5_000;
    private static final long MAX_CHARACTERS = 8 << 20;

    /**
     * A line of a {@link io.raftkv.raft.node.Recording}.
     *
     * @param line without the line end
     * @param sentences what the terminal says about it
     * @param topic empty for a line of a trace. Of other lines with the same topic, the last one is still in force
     */
    record Event(String line, List<Narrator.Sentence> sentences, String topic) {
        static Event ofTrace(String line) {
            return new Event(line, List.of(), "");
        }
    }

    private final Deque<Event> events = new ArrayDeque<>();
    private long characters;
    private final TracedStates statesBefore = new TracedStates();
    private final Map<String, Event> inForceBefore = new TreeMap<>();

    void add(Event event) {
        events.add(event);
        characters += event.line().length();
        while (events.size() > MAX_EVENTS || characters > MAX_CHARACTERS) {
            discard(events.removeFirst());
        }
    }

    private void discard(Event oldest) {
        characters -= oldest.line().length();
        if (oldest.topic().isEmpty()) {
            var line = new TraceLine(oldest.line());
            statesBefore.apply(line);
            inForceBefore.remove(statesBefore.nameOf(line.server())); // it runs again
        } else {
            inForceBefore.put(oldest.topic(), oldest);
        }
    }

    /** A complete recording: the state before the oldest event, and all events. */
    List<Event> all() {
        var all = new ArrayList<Event>();
        statesBefore.names().forEach(name -> all.add(Event.ofTrace(statesBefore.line(name))));
        all.addAll(inForceBefore.values());
        all.addAll(events);
        return all;
    }
}
