package io.raftkv.jepsen.history;

import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts between JSON and the plain data that an {@link Event} holds. */
public final class PlainJson {

    /** A whole number that is written with more digits, such as 1e99, stays a fraction. */
    private static final int MAX_DIGITS = 40;

    private PlainJson() {}

    /**
     * Reads one value.
     *
     * @throws IllegalArgumentException if the text is anything else; the message says what was expected
     */
    public static @Nullable Object read(String text) {
        try (var json = new JsonReader(new StringReader(text))) {
            json.setStrictness(Strictness.STRICT);
            Object value = value(json);
            if (json.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("expected one JSON value");
            }
            return value;
        } catch (MalformedEventException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (IOException | JsonParseException | IllegalStateException e) {
            throw new IllegalArgumentException("expected valid JSON", e);
        }
    }

    /** Writes a value on one line. Equal plain data gives equal texts; any other object is written as its {@code toString}. */
    public static String write(@Nullable Object value) {
        var text = new StringWriter();
        try (var json = new JsonWriter(text)) {
            write(value, json);
        } catch (IOException e) {
            throw new UncheckedIOException("a string cannot fail to be written", e);
        }
        return text.toString();
    }

    static @Nullable Object value(JsonReader json) throws IOException, MalformedEventException {
        return switch (json.peek()) {
            case NULL -> {
                json.nextNull();
                yield null;
            }
            case BOOLEAN -> json.nextBoolean();
            case STRING -> json.nextString();
            case NUMBER -> number(json.nextString());
            case BEGIN_ARRAY -> {
                var items = new ArrayList<@Nullable Object>();
                json.beginArray();
                while (json.hasNext()) {
                    items.add(value(json));
                }
                json.endArray();
                yield items;
            }
            default -> {
                var fields = new LinkedHashMap<String, @Nullable Object>();
                json.beginObject();
                while (json.hasNext()) {
                    String name = json.nextName();
                    if (fields.containsKey(name)) {
                        throw MalformedEventException.expected("each field once", name + " a second time");
                    }
                    fields.put(name, value(json));
                }
                json.endObject();
                yield fields;
            }
        };
    }

    /** JSON has only one type for numbers: 1.0 is 1. */
    private static Object number(String text) throws MalformedEventException {
        try {
            BigDecimal number = new BigDecimal(text).stripTrailingZeros();
            if (number.scale() > 0 || number.precision() - (long) number.scale() > MAX_DIGITS) {
                return number;
            }
            BigInteger whole = number.toBigIntegerExact();
            return whole.bitLength() < Long.SIZE ? (Object) whole.longValue() : whole;
        } catch (NumberFormatException e) {
            throw MalformedEventException.expected("a number", text);
        }
    }

    static void write(@Nullable Object value, JsonWriter json) throws IOException {
        switch (value) {
            case null -> json.nullValue();
            case String text -> json.value(text);
            case Boolean truth -> json.value(truth);
            case Number number -> json.value(number);
            case List<?> list -> {
                json.beginArray();
                for (Object item : list) {
                    write(item, json);
                }
                json.endArray();
            }
            case Map<?, ?> map -> {
                // Sorted by name, because the order of Map.of differs between JVMs and the same history must give the
                // same file.
                var fields = new TreeMap<String, @Nullable Object>();
                map.forEach((name, field) -> fields.put(String.valueOf(name), field));
                json.beginObject();
                for (var entry : fields.entrySet()) {
                    json.name(entry.getKey());
                    write(entry.getValue(), json);
                }
                json.endObject();
            }
            default -> json.value(value.toString());
        }
    }
}
