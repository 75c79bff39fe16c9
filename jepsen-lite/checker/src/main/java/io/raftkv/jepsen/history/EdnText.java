package io.raftkv.jepsen.history;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes plain data as EDN. */
final class EdnText {

    private EdnText() {}

    /** Appends a value; text becomes a string, never a keyword, and so does an object that is no plain data. */
    static void write(@Nullable Object value, StringBuilder to) {
        switch (value) {
            case null -> to.append("nil");
            case String string -> writeString(string, to);
            case List<?> list -> {
                to.append('[');
                String separator = "";
                for (Object item : list) {
                    write(item, to.append(separator));
                    separator = " ";
                }
                to.append(']');
            }
            case Map<?, ?> map -> {
                to.append('{');
                String separator = "";
                for (Map.Entry<?, ?> entry : map.entrySet()) {
                    write(entry.getKey(), to.append(separator));
                    write(entry.getValue(), to.append(' '));
                    separator = ", ";
                }
                to.append('}');
            }
            case Boolean truth -> to.append(truth);
            case BigInteger number -> to.append(number).append('N');
            case BigDecimal number -> to.append(number).append('M');
            case Number number -> to.append(number);
            default -> writeString(value.toString(), to);
        }
    }

    /** Appends a name, as a keyword if it can be one. */
    static void writeName(String name, StringBuilder to) {
        if (Keyword.fits(name)) {
            to.append(':').append(name);
        } else {
            writeString(name, to);
        }
    }

    private static void writeString(String string, StringBuilder to) {
        to.append('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            switch (c) {
                case '"' -> to.append("\\\"");
                case '\\' -> to.append("\\\\");
                case '\n' -> to.append("\\n");
                case '\r' -> to.append("\\r");
                case '\t' -> to.append("\\t");
                default -> to.append(c);
            }
        }
        to.append('"');
    }
}
