package io.raftkv.server.mvcc;

import io.raftkv.server.store.BigEndian;
import io.raftkv.server.store.Space;

/**
 * The number of an event. As a key of {@link Space#REVISIONS} it has {@value #ENCODED_BYTES} bytes, which sort in the
 * order of the events.
 *
 * @param main the store's revision that contains the event
 * @param sub the number of the event within that revision, from 0
 */
public record Revision(long main, int sub) {
    /** Higher revisions in a backup are treated as damage, so that no later one can overflow. */
    public static final long MAX_MAIN = 1L << 60;

    public static final int ENCODED_BYTES = Long.BYTES + Integer.BYTES;

    /** The first event of a revision. */
    public static Revision firstOf(long main) {
        return new Revision(main, 0);
    }

    /** Decodes a key of {@link Space#REVISIONS}. */
    public static Revision decode(byte[] encoded) {
        return new Revision(BigEndian.getLong(encoded, 0), BigEndian.getInt(encoded, Long.BYTES));
    }

    /** This revision as a key of {@link Space#REVISIONS}. */
    public byte[] encode() {
        return encode(main, sub);
    }

    public static byte[] encode(long main, int sub) {
        var encoded = new byte[ENCODED_BYTES];
        BigEndian.putLong(encoded, 0, main);
        BigEndian.putInt(encoded, Long.BYTES, sub);
        return encoded;
    }
}
