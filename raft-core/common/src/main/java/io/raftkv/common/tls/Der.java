package io.raftkv.common.tls;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One element of the encoding that keys and certificates use (DER, ITU-T X.690). Java reads and writes certificates and
 * keys only as a whole, and has no public class for their parts.
 *
 * @param tag the kind of element
 * @param content the bytes after the length
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Der(int tag, byte[] content) {

    static final int BOOLEAN = 0x01;
    static final int INTEGER = 0x02;
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int NULL = 0x05;
    static final int OBJECT_IDENTIFIER = 0x06;
    static final int GENERALIZED_TIME = 0x18;
    static final int SEQUENCE = 0x30;

    /** The element [n] that contains other elements. */
    static int explicit(int n) {
        return 0xa0 + n;
    }

    /** The element [n] with a value of its own. */
    static int implicit(int n) {
        return 0x80 + n;
    }

    /** Encodes an element that consists of {@code parts}. */
    static byte[] encode(int tag, byte[]... parts) {
        var content = new ByteArrayOutputStream();
        for (var part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        var encoded = new ByteArrayOutputStream(length + 6);
        encoded.write(tag);
        if (length < 0x80) {
            encoded.write(length);
        } else {
            int lengthBytes = (39 - Integer.numberOfLeadingZeros(length)) / 8;
            encoded.write(0x80 + lengthBytes);
            for (int shift = 8 * (lengthBytes - 1); shift >= 0; shift -= 8) {
                encoded.write(length >> shift);
            }
        }
        encoded.writeBytes(content.toByteArray());
        return encoded.toByteArray();
    }

    /** The elements of an extension that is a sequence, from the value that a Java certificate returns. */
    static List<Der> decodeExtension(byte[] value) {
        return decode(decode(decode(value).get(0).content()).get(0).content());
    }

    /**
     * Decodes the elements that follow each other in {@code bytes}.
     *
     * @throws IllegalArgumentException if they are incomplete
     */
    public static List<Der> decode(byte[] bytes) {
        var elements = new ArrayList<Der>();
        int at = 0;
        while (at < bytes.length) {
            int tag = bytes[at++] & 0xff;
            long length = at < bytes.length ? bytes[at++] & 0xff : -1;
            if (length >= 0x80) {
                int lengthBytes = (int) length - 0x80;
                length = lengthBytes > 4 ? -1 : 0;
                for (int i = 0; i < lengthBytes && length >= 0; i++) {
                    length = at < bytes.length ? (length << 8) | (bytes[at++] & 0xff) : -1;
                }
            }
            if (length < 0 || length > bytes.length - at) {
                throw new IllegalArgumentException("incomplete DER");
            }
            elements.add(new Der(tag, Arrays.copyOfRange(bytes, at, at + (int) length)));
            at += (int) length;
        }
        return elements;
    }
}
