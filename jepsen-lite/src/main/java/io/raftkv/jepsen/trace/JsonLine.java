package io.raftkv.jepsen.trace;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.raftkv.jepsen.history.HistoryFormatException;
import io.raftkv.jepsen.trace.internal.FileLine;
import io.raftkv.jepsen.trace.internal.Quotes;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses one line of strict JSON. Numbers are normalized, so 1.0 equals 1. */
final class JsonLine {

    /** Longer numbers are kept as text, because computing with them could take very long. */
    private static final int MAX_DIGITS = 40;

    /** A field with a value that Python or Go prints, but that is not JSON. */
    private static final Pattern FOREIGN_WORD =
            Pattern.compile("(\"\\w{1,40}\"): ?(NaN|-?Infinity|None|True|False|nil)\\b");

    private JsonLine() {}

    /**
     * The object on a line, or null if the line is anything else.
     *
     * @throws HistoryFormatException if an object has a field twice
     */
    static @Nullable JsonObject parse(String row, FileLine place) throws HistoryFormatException {
        try (var reader = new JsonReader(new StringReader(row))) {
            reader.setStrictness(Strictness.STRICT);
            return value(reader, place) instanceof JsonObject object && reader.peek() == JsonToken.END_DOCUMENT
                    ? object
                    : null;
        } catch (HistoryFormatException twice) {
            throw twice;
        } catch (IOException malformed) {
            return null;
        }
    }

    /** Whether the line opens an object and ends before that is closed, as if its writer was killed. */
    static boolean isCutOff(String row) {
        int depth = 0;
        boolean isInText = false;
        for (int i = 0; i < row.length() && (i == 0 || depth > 0); i++) {
            switch (row.charAt(i)) {
                case '\\' -> i++;
                case '"' -> isInText = !isInText;
                case '{' -> depth += isInText ? 0 : 1;
                case '}' -> depth -= isInText ? 0 : 1;
                default -> {}
            }
        }
        return depth > 0 && !(isInText && row.endsWith("}")); // that would rather be a missing quotation mark
    }

    /** Why a line is not an object. */
    static String problem(String row) {
        if (!row.startsWith("{")) {
            return "expected one JSON object on this line, but found " + Quotes.shortened(row);
        }
        Matcher word = FOREIGN_WORD.matcher(row);
        return word.find()
                ? word.group(1) + " is " + word.group(2) + ", which JSON does not allow"
                : "expected one JSON object on this line, but it is incomplete, malformed, or followed by other text";
    }

    private static JsonElement value(JsonReader reader, FileLine place) throws IOException {
        return switch (reader.peek()) {
            case BEGIN_OBJECT -> object(reader, place);
            case BEGIN_ARRAY -> list(reader, place);
            case NUMBER -> number(reader.nextString());
            case BOOLEAN -> new JsonPrimitive(reader.nextBoolean());
            case NULL -> {
                reader.nextNull();
                yield JsonNull.INSTANCE;
            }
            default -> new JsonPrimitive(reader.nextString());
        };
    }

    private static JsonObject object(JsonReader reader, FileLine place) throws IOException {
        var object = new JsonObject();
        reader.beginObject();
        while (reader.hasNext()) {
            String name = reader.nextName();
            if (object.has(name)) {
                throw place.refusal(Quotes.shortened(new JsonPrimitive(name).toString()) + " appears twice");
            }
            object.add(name, value(reader, place));
        }
        reader.endObject();
        return object;
    }

    private static JsonArray list(JsonReader reader, FileLine place) throws IOException {
        var list = new JsonArray();
        reader.beginArray();
        while (reader.hasNext()) {
            list.add(value(reader, place));
        }
        reader.endArray();
        return list;
    }

    private static JsonPrimitive number(String text) {
        int exponent = Math.max(text.indexOf('e'), text.indexOf('E'));
        if (text.length() > MAX_DIGITS || (exponent >= 0 && text.length() - exponent > 5)) {
            return new JsonPrimitive(text);
        }
        var number = new BigDecimal(text).stripTrailingZeros();
        return new JsonPrimitive(number.scale() < 0 ? number.setScale(0) : number);
    }

    /**
     * The same text for equal values, whatever the order of their fields. A field that is null or an empty list does not
     * count, because encodings such as Go's turn one into the other.
     */
    static String canonical(JsonElement value) {
        return sorted(value, JsonLine::isNothing).toString();
    }

    /** The same for a command, in which an empty string does not count either: Go writes empty bytes as "" or as null. */
    static String command(JsonElement value) {
        return sorted(value, field -> isNothing(field) || field.equals(new JsonPrimitive("")))
                .toString();
    }

    private static boolean isNothing(JsonElement field) {
        return field.isJsonNull() || (field instanceof JsonArray list && list.isEmpty());
    }

    private static JsonElement sorted(JsonElement value, Predicate<JsonElement> isLeftOut) {
        if (value instanceof JsonArray list) {
            var sorted = new JsonArray();
            list.forEach(element -> sorted.add(sorted(element, isLeftOut)));
            return sorted;
        }
        if (value instanceof JsonObject object) {
            var sorted = new JsonObject();
            new TreeMap<>(object.asMap()).forEach((name, field) -> {
                if (!isLeftOut.test(field)) {
                    sorted.add(name, sorted(field, isLeftOut));
                }
            });
            return sorted;
        }
        return value;
    }
}
