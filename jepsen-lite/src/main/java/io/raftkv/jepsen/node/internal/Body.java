package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.history.PlainJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The fields of a message, as {@link PlainJson} reads them. A getter throws {@link IllegalArgumentException} with what it expected. */
public record Body(Map<?, ?> fields) {

    /** Names and values in turns. */
    public static Body of(String type, @Nullable Object... fields) {
        var all = new HashMap<Object, @Nullable Object>();
        all.put("type", type);
        for (int i = 0; i < fields.length; i += 2) {
            all.put(String.valueOf(fields[i]), fields[i + 1]);
        }
        return new Body(all);
    }

    public static Body error(int code, String text) {
        return of("error", "code", code, "text", text);
    }

    public Body with(String name, @Nullable Object value) {
        var all = new HashMap<Object, @Nullable Object>(fields);
        all.put(name, value);
        return new Body(all);
    }

    public boolean is(String type) {
        return type.equals(fields.get("type"));
    }

    /** The value of a field that must be present, and may be null. */
    public @Nullable Object value(String name) {
        if (!fields.containsKey(name)) {
            throw wrong(name, "a value");
        }
        return fields.get(name);
    }

    public String text(String name) {
        return typed(name, String.class, "a string");
    }

    public long number(String name) {
        return typed(name, Long.class, "an integer");
    }

    /** Null counts as empty, because Go writes an empty slice or map that way. */
    List<?> list(String name) {
        return isNull(name) ? List.of() : typed(name, List.class, "an array");
    }

    /** Null counts as empty. */
    Map<?, ?> object(String name) {
        return isNull(name) ? Map.of() : typed(name, Map.class, "an object");
    }

    private boolean isNull(String name) {
        return fields.containsKey(name) && fields.get(name) == null;
    }

    private <T> T typed(String name, Class<T> type, String expected) {
        Object value = fields.get(name);
        if (!type.isInstance(value)) {
            throw wrong(name, expected);
        }
        return type.cast(value);
    }

    public IllegalArgumentException wrong(String name, String expected) {
        return new IllegalArgumentException("expected " + expected + " in \"" + name + "\", but "
                + (fields.containsKey(name)
                        ? "found " + ProtocolViolation.quote(PlainJson.write(fields.get(name)))
                        : "that field is missing"));
    }
}
