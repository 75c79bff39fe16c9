package io.raftkv.jepsen.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Histories of {@code jepsen.independent}, which tests many objects in one run: the value of each operation is a pair
 * of the object's key and the value proper, such as {@code [7 nil]} for a read.
 */
public final class IndependentKeys {

    private IndependentKeys() {}

    /**
     * The same history with the keys in their own place, so that each object is judged by itself. A history of another
     * kind is returned as it is.
     *
     * <p>It is one of {@code jepsen.independent} if the values of all invocations are pairs, and at least one of them
     * cannot be anything else: the pair of a read, which has no argument, or that of a compare-and-set, whose argument
     * is a pair itself.
     */
    public static History split(History history) {
        boolean isCertain = false;
        for (Event event : history.events()) {
            if (!event.isNemesis() && event.type() == EventType.INVOKE) {
                if (event.key() != null || !isPair(event.value())) {
                    return history;
                }
                Object value = valueIn(event.value());
                isCertain |= value == null || (event.function().equals("cas") && isPair(value));
            }
        }
        return isCertain ? new History(split(history.events())) : history;
    }

    private static List<Event> split(List<Event> events) {
        Map<Integer, String> keys = new HashMap<>();
        var split = new ArrayList<Event>(events.size());
        for (Event event : events) {
            if (event.isNemesis()) {
                split.add(event);
                continue;
            }
            if (event.type() == EventType.INVOKE && event.value() instanceof List<?> pair) {
                keys.put(event.process(), String.valueOf(pair.getFirst()));
            }
            String key = keys.get(event.process());
            boolean hasKey = event.value() instanceof List<?> pair
                    && pair.size() == 2
                    && String.valueOf(pair.getFirst()).equals(key);
            split.add(new Event(
                    event.timeNanos(),
                    event.process(),
                    event.type(),
                    event.function(),
                    key,
                    hasKey ? valueIn(event.value()) : event.value(),
                    event.error(),
                    event.node()));
        }
        return split;
    }

    private static boolean isPair(@Nullable Object value) {
        return value instanceof List<?> list && list.size() == 2 && list.getFirst() != null;
    }

    private static @Nullable Object valueIn(@Nullable Object pair) {
        return pair instanceof List<?> list ? list.getLast() : null;
    }
}
