package io.raftkv.jepsen.model;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A message of etcd's API as plain data. Fields have the names of the JSON form, and those with their default value can
 * be left out.
 *
 * <p>Every method throws an {@link IllegalArgumentException} if the field has another type.
 */
public record EtcdMessage(Map<?, ?> fields) {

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
        return switch (fields.get(name)) {
            case null -> List.of();
            case List<?> list -> list.stream().map(String::valueOf).toList();
            case Object other -> throw wrong(name, "a list", other);
        };
    }

    /** A message; an empty one if it is left out. */
    public EtcdMessage message(String name) {
        return fields.containsKey(name) ? messageIn(name, fields.get(name)) : new EtcdMessage(Map.of());
    }

    /** Messages; none if they are left out. */
    public List<EtcdMessage> messages(String name) {
        return switch (fields.get(name)) {
            case null -> List.of();
            case List<?> list ->
                list.stream().map(item -> messageIn(name, item)).toList();
            case Object other -> throw wrong(name, "a list", other);
        };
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
