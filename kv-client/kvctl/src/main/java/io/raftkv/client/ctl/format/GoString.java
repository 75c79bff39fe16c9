package io.raftkv.client.ctl.format;

import com.google.protobuf.ByteString;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/** Bytes as a string literal of Go, as etcdctl prints them. A part of {@code kvctl}, not of the library's interface. */
public final class GoString {
    private static final String ESCAPED = "\"\\\u0007\b\f\n\r\t\u000b";
    private static final String LETTERS = "\"\\abfnrtv";

    private GoString() {}

    /** In quotation marks, on one line, and without loss: invisible characters and bytes that are not UTF-8 are escaped. */
    public static String of(ByteString bytes) {
        var quoted = new StringBuilder("\"");
        var decoder = StandardCharsets.UTF_8.newDecoder();
        var rest = bytes.asReadOnlyByteBuffer();
        var text = CharBuffer.allocate(bytes.size());
        while (rest.hasRemaining()) {
            boolean isMalformed = decoder.decode(rest, text.clear(), true).isError();
            text.flip().codePoints().forEach(each -> append(quoted, each));
            if (isMalformed) {
                quoted.append(String.format("\\x%02x", rest.get()));
            }
        }
        return quoted.append('"').toString();
    }

    private static void append(StringBuilder quoted, int each) {
        int escape = ESCAPED.indexOf(each);
        if (escape >= 0) {
            quoted.append('\\').append(LETTERS.charAt(escape));
        } else if (isPrintable(each)) {
            quoted.appendCodePoint(each);
        } else {
            quoted.append(String.format(each < 0x80 ? "\\x%02x" : each < 0x10000 ? "\\u%04x" : "\\U%08x", each));
        }
    }

    private static boolean isPrintable(int each) {
        return switch (Character.getType(each)) {
            case Character.CONTROL, Character.FORMAT, Character.PRIVATE_USE, Character.UNASSIGNED -> false;
            default -> each == ' ' || !Character.isSpaceChar(each);
        };
    }
}
