package io.raftkv.common;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest events for pages, which ask for them again and again. A stream would hold one of the six connections that a browser opens
 * to a server, so that with six tabs no command could be sent. Not thread-safe.
 */
public final class RecentEvents {

    private static final int MAX_EVENTS = 5_000;
    private static final long MAX_CHARACTERS = 8 << 20;

    private final Deque<String> events = new ArrayDeque<>();
    private long characters;
    private long count;

    /** Adds an event, which is one line. */
    public void add(String event) {
        events.add(event);
        characters += event.length();
        count++;
        while (events.size() > MAX_EVENTS || characters > MAX_CHARACTERS) {
            characters -= events.removeFirst().length();
        }
    }

    /**
     * The answer to a page: a line with its next position, and then one line for each event that it has not seen. If these are not kept,
     * the first line ends with {@code " anew"}, and the events are those of {@code history}.
     *
     * @param position from the page's last answer; null or empty at first
     */
    public String after(@Nullable String position, Supplier<List<String>> history) {
        long unseen = position != null && position.matches("\\d{1,18}") ? count - Long.parseLong(position) : -1;
        Stream<String> lines = unseen < 0 || unseen > events.size()
                ? Stream.concat(Stream.of(count + " anew"), history.get().stream())
                : Stream.concat(Stream.of(Long.toString(count)), events.stream().skip(events.size() - unseen));
        return lines.collect(Collectors.joining("\n"));
    }
}
