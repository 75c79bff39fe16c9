package io.raftkv.common;

import java.nio.ByteBuffer;

/** The bytes of commands and queries, which a request needs for longer than the call that brought them. */
public final class Payloads {
    private Payloads() {}

    /** A copy of the bytes from the position to the limit. The original's position does not move. */
    public static ByteBuffer copyOf(ByteBuffer original) {
        byte[] bytes = new byte[original.remaining()];
        original.get(original.position(), bytes);
        return ByteBuffer.wrap(bytes);
    }
}
