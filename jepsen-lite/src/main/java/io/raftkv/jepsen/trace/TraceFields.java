package io.raftkv.jepsen.trace;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.raftkv.jepsen.history.HistoryFormatException;
import io.raftkv.jepsen.trace.internal.FileLine;
import io.raftkv.jepsen.trace.internal.Quotes;
import io.raftkv.raft.playback.ExplorerPage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the lines of a recording by the explorer's table of fields, {@code fields.json}. The page's {@code fields.js} does
 * the same, in the same words.
 */
final class TraceFields {

    /** The limits of a recording: the size of a file, the number of servers, and the length of a server's name. */
    record Limits(int megabytes, int servers, int name) {}

    private record Table(Limits limits, List<String> events, Map<String, Value> values, Map<String, Shape> objects) {}

    private record Value(String is, long least, @Nullable Map<String, String> choices, String expected) {}

    /** The fields of an object, by their names. An object that is {@code like} another only requires other fields. */
    private record Shape(
            @Nullable String like,
            @Nullable Map<String, String> required,
            @Nullable Map<String, String> optional,
            @Nullable Map<String, Map<String, String>> kinds,
            boolean anySpelling,
            boolean noteOthers,
            boolean onlyTheseKinds) {}

    private static final Table TABLE = new Gson().fromJson(ExplorerPage.fieldsOfRecordings(), Table.class);
    private static final Pattern WHOLE = Pattern.compile("-?\\d+");
    private static final Pattern TIME = Pattern.compile("-?\\d{1,19}");
    private static final Pattern POSITION = Pattern.compile("\\[\\d+]");
    private static final int MAX_DIGITS = 15;

    /** More notes about unknown fields would hide the rest. */
    private static final int MAX_NOTES = 10;

    private final Map<String, FileLine> ignored = new LinkedHashMap<>();

    static Limits limits() {
        return TABLE.limits();
    }

    /** A name without the differences between commitIndex, CommitIndex and commit_index. */
    private static String folded(String name) {
        return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "");
    }

    /** Which object of the table a line is. */
    static String shapeOf(JsonObject line) {
        if (line.has("after")) {
            boolean isStart = line.get("after") instanceof JsonObject after
                    && after.has("role")
                    && !(line.get("before") instanceof JsonObject before && !before.isEmpty());
            return isStart ? "coreStart" : "coreStep";
        }
        boolean isFlat =
                line.keySet().stream().map(TraceFields::folded).anyMatch(Set.of("term", "role", "log")::contains);
        if (!isFlat && line.has("recording")) {
            return "heading";
        }
        if (isFlat || TABLE.events().stream().noneMatch(line::has)) {
            return "step";
        }
        return line.has("stopped") || line.has("happened") ? "eventOfServer" : "event";
    }

    /** How messages and the page call a server: by its name, or by its number after an S. */
    static String name(JsonElement id) {
        return WHOLE.matcher(id.getAsString()).matches() ? "S" + id.getAsString() : id.getAsString();
    }

    /** The elements of an optional list of objects. */
    static List<JsonObject> objects(JsonObject owner, String name) {
        return owner.get(name) instanceof JsonArray list
                ? list.asList().stream().map(JsonElement::getAsJsonObject).toList()
                : List.of();
    }

    /** One line for each unknown field, with the place at which it first appears. */
    List<String> notes() {
        var notes = new ArrayList<String>();
        ignored.forEach((field, place) ->
                notes.add(place + ": the unknown field \"" + Quotes.shortened(field) + "\" is ignored"));
        return notes;
    }

    /**
     * Returns a line with its fields spelled as in the table, and without optional fields that are null.
     *
     * @throws HistoryFormatException that names the place and the field
     */
    JsonObject read(JsonObject line, String shape, FileLine place) throws HistoryFormatException {
        return value(line, shape, "", place).getAsJsonObject();
    }

    private JsonElement value(JsonElement value, String type, String path, FileLine place)
            throws HistoryFormatException {
        if (type.startsWith("[")) {
            var read = new JsonArray();
            if (value instanceof JsonArray list) {
                String element = type.substring(1, type.length() - 1);
                for (int i = 0; i < list.size(); i++) {
                    read.add(value(list.get(i), element, path + "[" + i + "]", place));
                }
            } else if (!value.isJsonNull()) { // Go writes an empty slice as null
                throw unexpected(value, path, "a list", place);
            }
            return read;
        }
        Shape shape = TABLE.objects().get(type);
        if (shape != null) {
            if (value instanceof JsonObject object) {
                return object(object, shape, path.isEmpty() ? "" : path + ".", place);
            }
            throw unexpected(value, path, "an object", place);
        }
        Value kind = Objects.requireNonNull(TABLE.values().get(type), type);
        if (!kind.is().equals("any") && !(value instanceof JsonPrimitive simple && fits(simple, kind))) {
            throw unexpected(value, path, kind.expected(), place);
        }
        return kind.choices() == null ? value : new JsonPrimitive(kind.choices().get(folded(value.getAsString())));
    }

    private static boolean fits(JsonPrimitive value, Value kind) {
        String text = value.getAsString();
        boolean isWhole = value.isNumber() && value.getAsBigDecimal().scale() == 0;
        return switch (kind.is()) {
            case "number" -> isWhole && text.length() <= MAX_DIGITS && value.getAsLong() >= kind.least();
            case "time" -> TIME.matcher(text).matches();
            case "server" ->
                isWhole || (value.isString() && text.length() >= kind.least() && text.length() <= limits().name());
            case "text" -> value.isString();
            case "boolean" -> value.isBoolean();
            default -> value.isString() && orEmpty(kind.choices()).containsKey(folded(text));
        };
    }

    private JsonObject object(JsonObject object, Shape own, String prefix, FileLine place)
            throws HistoryFormatException {
        Shape shape = own.like() == null
                ? own
                : Objects.requireNonNull(TABLE.objects().get(own.like()));
        var ofKind = orEmpty(shape.kinds()).get(kindOf(object));
        var required = new LinkedHashMap<>(orEmpty(own.required()));
        required.putAll(orEmpty(ofKind));
        var types = new HashMap<>(orEmpty(shape.optional()));
        types.putAll(required);
        var read = new JsonObject();
        for (var field : object.entrySet()) {
            String written = field.getKey();
            String name =
                    types.containsKey(written) || !shape.anySpelling() ? written : spelled(written, types.keySet());
            String type = types.get(name);
            if (type == null && shape.noteOthers()) {
                ignore(prefix + written, place);
            } else if (type == null) {
                read.add(written, field.getValue());
            } else if (read.has(name)) {
                throw place.refusal("\"" + prefix + name + "\" appears twice");
            } else if (!field.getValue().isJsonNull() || required.containsKey(name)) {
                read.add(name, value(field.getValue(), type, prefix + written, place));
            }
        }
        for (String name : required.keySet()) {
            if (!read.has(name)) {
                throw place.refusal("\"" + prefix + name + "\" is missing");
            }
        }
        if (shape.onlyTheseKinds() && ofKind == null) {
            String expected =
                    "one of " + String.join(", ", orEmpty(shape.kinds()).keySet());
            throw unexpected(object.get("kind"), prefix + "kind", expected, place);
        }
        return read;
    }

    /** The last part of an object's {@code kind}, such as {@code Append} for {@code Effects.Write.Append}. */
    static String kindOf(JsonObject object) {
        String kind = object.get("kind") instanceof JsonPrimitive text ? text.getAsString() : "";
        return kind.substring(kind.lastIndexOf('.') + 1);
    }

    private static String spelled(String written, Set<String> known) {
        String folded = folded(written);
        return known.stream().filter(folded::equalsIgnoreCase).findAny().orElse(written);
    }

    private void ignore(String path, FileLine place) {
        if (ignored.size() < MAX_NOTES) {
            ignored.putIfAbsent(POSITION.matcher(path).replaceAll("[]"), place);
        }
    }

    static HistoryFormatException unexpected(JsonElement value, String path, String expected, FileLine place) {
        String found = value.isJsonArray()
                ? "a list"
                : value.isJsonObject() ? "an object" : Quotes.shortened(value.toString());
        return place.refusal("\"" + path + "\" must be " + expected + ", but is " + found);
    }

    private static <V> Map<String, V> orEmpty(@Nullable Map<String, V> map) {
        return map == null ? Map.of() : map;
    }
}
