package io.raftkv.server.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A position in the ordered entries of one {@link Space}. Each move returns whether the cursor is on an entry. If it is
 * not, only seeks are allowed next. After a write to its transaction, a cursor must seek before it is used again.
 */
public interface Cursor extends AutoCloseable {

    /**
     * Moves to the first entry whose key is greater than or equal to {@code key}. Until the next seek, the cursor does not look at
     * {@code end} or beyond. That matters because a store may have to step over each deleted entry on the way to the next live one.
     *
     * @param end exclusive; null only if the caller wants the rest of the space, or knows that the entry it seeks exists
     */
    boolean seek(byte[] key, byte @Nullable [] end);

    /** Moves to the first entry, for a pass over the whole space. */
    default boolean seekToFirst() {
        return seek(new byte[0], null);
    }

    /** The lowest key above all that begin with {@code prefix}, or null if there is none. */
    static byte @Nullable [] endOf(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(prefix, last + 1);
                end[last]++;
                return end;
            }
        }
        return null;
    }

    /** Moves to the last entry whose key is less than or equal to {@code key}. */
    boolean seekBackward(byte[] key);

    /** Moves to the next entry. */
    boolean next();

    /** Moves to the previous entry. */
    boolean previous();

    /** The key of the current entry. */
    byte[] key();

    /** The value of the current entry. */
    byte[] value();

    /** The first bytes of {@link #value()}, without the cost of copying the others. */
    default byte[] value(int maxBytes) {
        byte[] value = value();
        return Arrays.copyOf(value, Math.min(value.length, maxBytes));
    }

    /** Releases the resources of the cursor. */
    @Override
    void close();
}
