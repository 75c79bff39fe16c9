package io.raftkv.client.ctl.syntax;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Splits a line into words. A word that begins with {@code "} ends at the next {@code "} and may contain Go's escapes
 * ({@code \n}, {@code \x00}, {@code \u00e9}). A word in single quotes is taken literally. Other words end at white
 * space.
 */
public final class LineScanner {
    private final String line;
    private int position;

    public LineScanner(String line) {
        this.line = line;
    }

    public List<ByteString> words() throws MalformedTxnException {
        var words = new ArrayList<ByteString>();
        skipSpaces();
        while (position < line.length()) {
            words.add(word());
            skipSpaces();
        }
        return words;
    }

    ByteString word() throws MalformedTxnException {
        skipSpaces();
        if (position == line.length()) {
            throw malformed("unexpected end of line");
        }
        char first = line.charAt(position);
        if (first == '"' || first == '\'') {
            return quoted();
        }
        int start = position;
        while (position < line.length() && !Character.isWhitespace(line.charAt(position))) {
            position++;
        }
        return ByteString.copyFromUtf8(line.substring(start, position));
    }

    ByteString quoted() throws MalformedTxnException {
        skipSpaces();
        if (position < line.length() && line.charAt(position) == '\'') {
            position++;
            return ByteString.copyFromUtf8(until('\''));
        }
        expect('"');
        var bytes = new ByteArrayOutputStream();
        for (int next = take(); next != '"'; next = take()) {
            if (next == '\\') {
                writeEscape(bytes);
            } else {
                writeUtf8(next, bytes);
            }
        }
        return ByteString.copyFrom(bytes.toByteArray());
    }

    /** Returns the text before the next {@code end} and moves past that character. */
    String until(char end) throws MalformedTxnException {
        int found = line.indexOf(end, position);
        if (found < 0) {
            throw malformed("expected " + end);
        }
        String before = line.substring(position, found);
        position = found + 1;
        return before;
    }

    void expect(char expected) throws MalformedTxnException {
        skipSpaces();
        if (position == line.length() || line.charAt(position) != expected) {
            throw malformed("expected " + expected + " at column " + (position + 1));
        }
        position++;
    }

    void expectEnd() throws MalformedTxnException {
        skipSpaces();
        if (position < line.length()) {
            throw malformed("unexpected text at column " + (position + 1));
        }
    }

    private void writeEscape(ByteArrayOutputStream bytes) throws MalformedTxnException {
        int escape = take();
        switch (escape) {
            case 'n' -> bytes.write('\n');
            case 't' -> bytes.write('\t');
            case 'r' -> bytes.write('\r');
            case 'a' -> bytes.write(7);
            case 'b' -> bytes.write('\b');
            case 'f' -> bytes.write('\f');
            case 'v' -> bytes.write(11);
            case '\\', '"', '\'' -> bytes.write(escape);
            case 'x' -> bytes.write(number(2, 16));
            case 'u' -> writeUtf8(number(4, 16), bytes);
            case 'U' -> writeUtf8(number(8, 16), bytes);
            default -> {
                position--;
                bytes.write(number(3, 8));
            }
        }
    }

    private int number(int digits, int radix) throws MalformedTxnException {
        int end = Math.min(position + digits, line.length());
        String text = line.substring(position, end);
        position = end;
        try {
            int number = Integer.parseUnsignedInt(text, radix);
            if (text.length() == digits && Character.isValidCodePoint(number)) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw malformed("unknown escape \\" + text);
        }
        throw malformed("unknown escape \\" + text);
    }

    private static void writeUtf8(int codePoint, ByteArrayOutputStream bytes) {
        bytes.writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
    }

    private int take() throws MalformedTxnException {
        if (position == line.length()) {
            throw malformed("missing closing quotation mark");
        }
        int codePoint = line.codePointAt(position);
        position += Character.charCount(codePoint);
        return codePoint;
    }

    private void skipSpaces() {
        while (position < line.length() && Character.isWhitespace(line.charAt(position))) {
            position++;
        }
    }

    private MalformedTxnException malformed(String what) {
        return new MalformedTxnException(what + " in: " + line);
    }
}
