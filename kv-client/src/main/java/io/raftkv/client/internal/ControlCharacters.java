package io.raftkv.client.internal;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Escapes the characters that could end a line or control a terminal. */
public final class ControlCharacters {
    private static final HexFormat BYTES = HexFormat.of().withPrefix("\\x");

    private ControlCharacters() {}

    /** The text, with each control character as its bytes, such as {@code \x1b}. */
    public static String escape(String text) {
        var line = new StringBuilder();
        text.codePoints().forEach(each -> append(line, each));
        return line.toString();
    }

    /** Like {@link #escape(String)}. If the bytes are not UTF-8, all except ASCII are escaped. */
    public static String escape(ByteString bytes) {
        if (bytes.isValidUtf8()) {
            return escape(bytes.toStringUtf8());
        }
        var line = new StringBuilder();
        for (byte each : bytes) {
            if (each < 0) {
                line.append(BYTES.formatHex(new byte[] {each}));
            } else {
                append(line, each);
            }
        }
        return line.toString();
    }

    private static void append(StringBuilder line, int character) {
        switch (Character.getType(character)) {
            case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR ->
                line.append(BYTES.formatHex(Character.toString(character).getBytes(StandardCharsets.UTF_8)));
            default -> line.appendCodePoint(character);
        }
    }
}
