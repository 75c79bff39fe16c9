package io.raftkv.server.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Space;
import java.util.Arrays;

/**
 * The keys of {@link Space#KEYS}: {@code escaped(user key) | 00 01 | ~main | ~sub | kind}.
 *
 * <p>A zero byte in the user key is escaped as {@code 00 FF}. The terminator {@code 00 01} is lower than any
 * continuation of a longer key, so the order of arbitrary keys is preserved. The revision is complemented, so that the
 * newest version of a key comes first and a read at any revision needs one seek. The kind is part of the key, so that
 * counting and compaction do not have to read values.
 */
public final class VersionKey {
    private static final byte ESCAPE = 0;
    private static final byte ESCAPED_ZERO = (byte) 0xff;
    private static final byte TERMINATOR = 1;
    private static final byte AFTER_TERMINATOR = 2;
    private static final byte PUT = 0;
    private static final byte TOMBSTONE = 1;
    private static final int TERMINATOR_BYTES = 2;
    private static final int REVISION_BYTES = Long.BYTES + Integer.BYTES;
    private static final int SUFFIX_BYTES = REVISION_BYTES + 1;

    /** The type of an event. */
    public enum Kind {
        PUT,
        DELETE
    }

    private VersionKey() {}

    /**
     * The common prefix of all versions of a user key. It is lower than each of them, and higher than all versions of
     * lower keys.
     */
    static byte[] prefix(ByteString userKey) {
        return escaped(userKey, 0);
    }

    /** The position to seek for the newest version of a user key up to a revision. */
    static byte[] newestUpTo(ByteString userKey, long main) {
        byte[] key = escaped(userKey, Long.BYTES);
        BigEndian.putLong(key, key.length - Long.BYTES, ~main);
        return key;
    }

    /** Like {@link #newestUpTo(ByteString, long)}, for the user key of another version. */
    static byte[] newestUpTo(byte[] versionKey, long main) {
        int prefixLength = prefixLength(versionKey);
        byte[] key = Arrays.copyOf(versionKey, prefixLength + Long.BYTES);
        BigEndian.putLong(key, prefixLength, ~main);
        return key;
    }

    /** Like {@link #afterAllVersions(ByteString)}, for the user key of a version. */
    static byte[] afterAllVersions(byte[] versionKey) {
        byte[] key = Arrays.copyOf(versionKey, prefixLength(versionKey));
        key[key.length - 1] = AFTER_TERMINATOR;
        return key;
    }

    /** A position higher than all versions of a user key, and lower than those of all higher keys. */
    static byte[] afterAllVersions(ByteString userKey) {
        byte[] key = escaped(userKey, 0);
        key[key.length - 1] = AFTER_TERMINATOR;
        return key;
    }

    /** The key of a version. */
    public static byte[] of(ByteString userKey, long main, int sub, Kind kind) {
        byte[] key = escaped(userKey, SUFFIX_BYTES);
        int at = prefixLength(key);
        BigEndian.putLong(key, at, ~main);
        BigEndian.putInt(key, at + Long.BYTES, ~sub);
        key[key.length - 1] = kind == Kind.PUT ? PUT : TOMBSTONE;
        return key;
    }

    /** The user key of a version. */
    static ByteString userKey(byte[] versionKey) {
        int end = prefixLength(versionKey) - TERMINATOR_BYTES;
        if (!hasZero(versionKey, end)) {
            return UnsafeByteOperations.unsafeWrap(versionKey, 0, end);
        }
        var raw = new byte[end];
        int length = 0;
        for (int i = 0; i < end; i++) {
            raw[length++] = versionKey[i];
            if (versionKey[i] == ESCAPE) {
                i++; // skip the 0xFF of an escaped zero
            }
        }
        return UnsafeByteOperations.unsafeWrap(raw, 0, length);
    }

    /** Tests eight bytes at a time: subtracting 1 sets the highest bit of a byte that did not have it only if the byte was 0. */
    private static boolean hasZero(byte[] bytes, int end) {
        int at = 0;
        for (; at + Long.BYTES <= end; at += Long.BYTES) {
            long word = BigEndian.getLong(bytes, at);
            if (((word - 0x0101010101010101L) & ~word & 0x8080808080808080L) != 0) {
                return true;
            }
        }
        while (at < end && bytes[at] != 0) {
            at++;
        }
        return at < end;
    }

    /** The revision that wrote a version. */
    public static long main(byte[] versionKey) {
        return ~BigEndian.getLong(versionKey, prefixLength(versionKey));
    }

    /** The number within its revision of the event that wrote a version. */
    public static int sub(byte[] versionKey) {
        return ~BigEndian.getInt(versionKey, prefixLength(versionKey) + Long.BYTES);
    }

    static boolean isTombstone(byte[] versionKey) {
        return versionKey[versionKey.length - 1] == TOMBSTONE;
    }

    /** Whether two versions have the same user key. */
    static boolean sameUserKey(byte[] one, byte[] other) {
        return Arrays.equals(one, 0, prefixLength(one), other, 0, prefixLength(other));
    }

    private static int prefixLength(byte[] versionKey) {
        return versionKey.length - SUFFIX_BYTES;
    }

    /** The size of a user key with its zeros escaped. */
    static int escapedSize(ByteString userKey) {
        int size = userKey.size();
        int zeros = 0;
        for (int i = 0; i < size; i++) {
            if (userKey.byteAt(i) == ESCAPE) {
                zeros++;
            }
        }
        return size + zeros;
    }

    /** The escaped key with its terminator, followed by {@code extraBytes} unused bytes. */
    private static byte[] escaped(ByteString userKey, int extraBytes) {
        int size = userKey.size();
        int escapedSize = escapedSize(userKey);
        var key = new byte[escapedSize + TERMINATOR_BYTES + extraBytes];
        int at = size;
        if (escapedSize == size) {
            userKey.copyTo(key, 0);
        } else {
            at = 0;
            for (int i = 0; i < size; i++) {
                byte next = userKey.byteAt(i);
                key[at++] = next;
                if (next == ESCAPE) {
                    key[at++] = ESCAPED_ZERO;
                }
            }
        }
        key[at] = ESCAPE;
        key[at + 1] = TERMINATOR;
        return key;
    }
}
