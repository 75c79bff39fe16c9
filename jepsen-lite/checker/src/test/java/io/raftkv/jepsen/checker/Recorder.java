package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates a history event by event, one per millisecond. */
final class Recorder {
    private final List<Event> events = new ArrayList<>();

    Recorder event(int process, EventType type, String function, @Nullable Object value) {
        return event(process, type, function, null, value);
    }

    Recorder event(int process, EventType type, String function, @Nullable String key, @Nullable Object value) {
        events.add(new Event(events.size() * 1_000_000L, process, type, function, key, value, null));
        return this;
    }

    Recorder invoke(int process, String function, @Nullable Object value) {
        return event(process, EventType.INVOKE, function, value);
    }

    Recorder ok(int process, String function, @Nullable Object value) {
        return event(process, EventType.OK, function, value);
    }

    /** Adds an operation that begins after the previous one has ended. */
    Recorder done(int process, String function, @Nullable Object asked, @Nullable Object answer) {
        return invoke(process, function, asked).ok(process, function, answer);
    }

    /** The same for an operation that fails. */
    Recorder failed(int process, String function, Object asked, String error) {
        invoke(process, function, asked);
        events.add(new Event(events.size() * 1_000_000L, process, EventType.FAIL, function, null, asked, error));
        return this;
    }

    /** Begins another history. */
    void clear() {
        events.clear();
    }

    History history() {
        return new History(events);
    }

    static List<Object> append(String key, long value) {
        return List.of("append", key, value);
    }

    static List<Object> read(String key, Long... values) {
        return List.of("r", key, Arrays.asList(values));
    }
}
