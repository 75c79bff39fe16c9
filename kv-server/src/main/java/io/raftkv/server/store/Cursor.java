package io.raftkv.server.store;

import java.util.Arrays;

/**
 * A position in the ordered entries of one {@link Space}. Each move returns whether the cursor is on an entry. If it is
 * not, only seeks are allowed next. After a write to its transaction, a cursor must seek before it is used again.
 */
public interface Cursor extends AutoCloseable {

    /** Moves to the first entry whose key is greater than or equal to {@code key}. */
    boolean seek(byte[] key);

    /** Moves to the last entry whose key is less than or equal to {@code key}. */
    boolean seekBackward(byte[] key);

    /** Moves to the next entry. */
    boolean next();

    /** Moves to the previous entry. */
    boolean previous();

    /** The key of the current entry. */
    byte[] key();

    /** Whether the key of the current entry begins with {@code prefix}. */
    default boolean hasPrefix(byte[] prefix) {
        byte[] key = key();
        return key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
    }

    /** The value of the current entry. */
    byte[] value();

    /** Releases the resources of the cursor. */
    @Override
    void close();
}
