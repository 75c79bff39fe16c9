package io.raftkv.server.api.json;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A text that is collected as UTF-8. Unlike a {@link StringBuilder}, it does not have to be copied when it grows, and
 * takes one byte for most characters, because responses can be large.
 */
final class JsonText implements Appendable {

    private static final int PART_CHARS = 64 << 10;

    private final List<byte[]> parts = new ArrayList<>();
    private final StringBuilder current = new StringBuilder();
    private long bytes;

    @Override
    public JsonText append(CharSequence text) {
        current.append(text);
        return endPart(PART_CHARS);
    }

    @Override
    public JsonText append(CharSequence text, int start, int end) {
        current.append(text, start, end);
        return endPart(PART_CHARS);
    }

    @Override
    public JsonText append(char c) {
        current.append(c);
        return this;
    }

    /** Never called between the two halves of a character, because only whole texts are appended. */
    private JsonText endPart(int minChars) {
        if (current.length() >= minChars && !current.isEmpty()) {
            var part = current.toString().getBytes(StandardCharsets.UTF_8);
            parts.add(part);
            bytes += part.length;
            current.setLength(0);
        }
        return this;
    }

    /** The number of bytes. */
    long length() {
        return endPart(0).bytes;
    }

    /** The text, without a copy. It is on the heap, so it needs no release. */
    ByteBuf take() {
        endPart(0);
        return Unpooled.wrappedBuffer(parts.toArray(byte[][]::new));
    }
}
