package io.raftkv.raft.playback.view;

import java.util.Collection;
import java.util.Map;

/** Writes maps, collections, strings, numbers and booleans as JSON. */
public final class Json {

    private final StringBuilder text = new StringBuilder();

    private Json() {}

    /** The value as JSON, on one line. */
    public static String write(Object value) {
        var json = new Json();
        json.add(value);
        return json.text.toString();
    }

    private void add(Object value) {
        switch (value) {
            case Map<?, ?> object -> addObject(object);
            case Collection<?> array -> addArray(array);
            case String string -> addString(string);
            case Number number -> text.append(number);
            case Boolean bool -> text.append(bool);
            default -> throw new IllegalArgumentException("not a JSON value: " + value);
        }
    }

    private void addObject(Map<?, ?> object) {
        String separator = "{";
        for (var field : object.entrySet()) {
            text.append(separator);
            addString((String) field.getKey());
            text.append(':');
            add(field.getValue());
            separator = ",";
        }
        text.append(object.isEmpty() ? "{}" : "}");
    }

    private void addArray(Collection<?> array) {
        String separator = "[";
        for (Object element : array) {
            text.append(separator);
            add(element);
            separator = ",";
        }
        text.append(array.isEmpty() ? "[]" : "]");
    }

    private void addString(String string) {
        text.append('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ') {
                text.append("\\u00").append(Character.forDigit(c >> 4, 16)).append(Character.forDigit(c & 15, 16));
            } else {
                text.append(c);
            }
        }
        text.append('"');
    }
}
