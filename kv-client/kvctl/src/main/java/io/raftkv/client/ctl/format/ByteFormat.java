package io.raftkv.client.ctl.format;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** How the bytes of keys and values are printed. */
public enum ByteFormat {
    /** Unchanged. */
    RAW,
    /** Each byte as {@code \x61}. */
    HEX;

    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

    public ByteString of(ByteString bytes) {
        return this == RAW
                ? bytes
                : ByteString.copyFrom(ESCAPES.formatHex(bytes.toByteArray()), StandardCharsets.US_ASCII);
    }
}
