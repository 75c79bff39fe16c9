package io.raftkv.raft.internal.node;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.CommandText;
import io.raftkv.raft.node.JsonTrace;
import io.raftkv.raft.node.Recording;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Writes the values of a {@link JsonTrace} and a {@link Recording} as JSON. Records are written by their components, so a
 * field that is added to a message also appears in the trace.
 */
public final class Json {

    /** Represents null, because the collections used here cannot contain it. */
    public static final Object NULL = new Object();

    private final StringBuilder json = new StringBuilder();
    private final CommandText commands;

    private Json(CommandText commands) {
        this.commands = commands;
    }

    /** Formats a value as one line of JSON, including the line feed. */
    public static String line(Object value) {
        return line(value, CommandText.PLAIN);
    }

    /** Formats a value as one line of JSON, including the line feed. {@code commands} says what the commands in it do. */
    public static String line(Object value, CommandText commands) {
        var line = new Json(commands);
        line.write(value);
        return line.json.append('\n').toString();
    }

    private void write(Object value) {
        switch (value) {
            case Long number -> json.append(number.longValue());
            case Integer number -> json.append(number.intValue());
            case Boolean truth -> json.append(truth.booleanValue());
            case Double number -> json.append(number.doubleValue());
            case List<?> list -> writeList(list);
            case Map<?, ?> map -> writeObject(map);
            case ByteBuffer payload -> writeText(commands.of(payload));
            case Record structure -> writeRecord(structure);
            case Object other when other == NULL -> json.append("null");
            default -> writeText(value.toString());
        }
    }

    private void writeList(List<?> list) {
        json.append('[');
        String separator = "";
        for (Object element : list) {
            json.append(separator);
            write(element);
            separator = ",";
        }
        json.append(']');
    }

    private void writeObject(Map<?, ?> fields) {
        json.append('{');
        String separator = "";
        for (Map.Entry<?, ?> field : fields.entrySet()) {
            json.append(separator);
            writeText(field.getKey().toString());
            json.append(':');
            write(field.getValue());
            separator = ",";
        }
        json.append('}');
    }

    private void writeRecord(Record structure) {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("kind", nameOf(structure.getClass()));
        fields.putAll(components(structure));
        if (structure instanceof LogEntry entry && entry.type() != EntryType.COMMAND) {
            fields.put("payload", CommandText.PLAIN.of(entry.payload()));
        }
        writeObject(fields);
    }

    private static String nameOf(Class<?> type) {
        return type.getName().substring(type.getPackageName().length() + 1).replace('$', '.');
    }

    /** The components of a record by name, in the order of their declaration. */
    public static Map<String, Object> components(Record structure) {
        var components = new LinkedHashMap<String, Object>();
        for (RecordComponent component : structure.getClass().getRecordComponents()) {
            try {
                components.put(component.getName(), component.getAccessor().invoke(structure));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(component + " cannot be read", e);
            }
        }
        return components;
    }

    private void writeText(String text) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            if (character == '"' || character == '\\') {
                json.append('\\').append(character);
            } else if (Character.isISOControl(character)) {
                json.append(String.format(Locale.ROOT, "\\u%04x", (int) character));
            } else {
                json.append(character);
            }
        }
        json.append('"');
    }
}
