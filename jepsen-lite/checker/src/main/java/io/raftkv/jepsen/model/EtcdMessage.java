package io.raftkv.jepsen.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A message of etcd's API as plain data. Fields have the names of the JSON form, and those with their default value can
 * be left out.
 *
 * <p>Every method throws an {@link IllegalArgumentException} if the field has another type.
 */
public record EtcdMessage(Map<?, ?> fields) {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private static final Pattern PADDING = Pattern.compile("_{100,}");

    /** Prepares a text with keys and values for people: escapes control characters, and shortens long padding. */
    public static String legible(String text) {
        // The first key of etcd is a zero byte, and other control characters could give orders to a terminal.
        String shortened =
                PADDING.matcher(text).replaceAll(run -> "_{" + run.group().length() + " times}");
        return CONTROL.matcher(shortened.replace("\0", "\\0"))
                .replaceAll(found -> "\\\\u%04X".formatted((int) found.group().charAt(0)));
    }

    /** A text, a key or the name of an enum value; empty if it is left out. */
    public String text(String name) {
        return switch (fields.get(name)) {
            case null -> "";
            case String text -> text;
            case Object other -> throw wrong(name, "a text", other);
        };
    }

    /** A number; 0 if it is left out. */
    public long number(String name) {
        return switch (fields.get(name)) {
            case null -> 0;
            case Long number -> number;
            case Object other -> throw wrong(name, "a whole number", other);
        };
    }

    /** A flag; false if it is left out. */
    public boolean isSet(String name) {
        return switch (fields.get(name)) {
            case null -> false;
            case Boolean flag -> flag;
            case Object other -> throw wrong(name, "true or false", other);
        };
    }

    /** Texts; none if they are left out. */
    public List<String> texts(String name) {
        return list(name).stream().map(String::valueOf).toList();
    }

    /** A message; an empty one if it is left out. */
    public EtcdMessage message(String name) {
        return fields.containsKey(name) ? messageIn(name, fields.get(name)) : new EtcdMessage(Map.of());
    }

    /** Messages; none if they are left out. */
    public List<EtcdMessage> messages(String name) {
        List<?> items = list(name);
        var messages = new ArrayList<EtcdMessage>(items.size());
        for (Object item : items) {
            messages.add(messageIn(name, item));
        }
        return Collections.unmodifiableList(messages);
    }

    /** A repeated field; empty if it is left out. */
    public List<?> list(String name) {
        return switch (fields.get(name)) {
            case null -> List.of();
            case List<?> list -> list;
            case Object other -> throw wrong(name, "a list", other);
        };
    }

    /** Whether the interval that the fields {@code key} and {@code rangeEnd} describe contains a key. */
    public boolean covers(String key) {
        String from = text("key");
        String to = text("rangeEnd");
        return to.isEmpty() ? key.equals(from) : key.compareTo(from) >= 0 && (to.equals("\0") || key.compareTo(to) < 0);
    }

    /** The only field of a message that holds one of several messages, such as an operation of a transaction. */
    public Map.Entry<String, EtcdMessage> only() {
        if (fields.size() != 1) {
            throw new IllegalArgumentException("one field, but found " + fields);
        }
        var only = fields.entrySet().iterator().next();
        String name = String.valueOf(only.getKey());
        return Map.entry(name, messageIn(name, only.getValue()));
    }

    private static EtcdMessage messageIn(String name, @Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return new EtcdMessage(map);
        }
        throw wrong(name, "a map", value);
    }

    private static IllegalArgumentException wrong(String name, String expected, @Nullable Object found) {
        return new IllegalArgumentException(expected + " in the field " + name + ", but found " + found);
    }
}
