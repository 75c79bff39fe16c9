package io.raftkv.server.mvcc;

/** The memory that the deletion of a key needs until it is committed, in units of a short key. */
public final class KeyWeight {
    /** A deletion holds four to six copies of each key. Up to this length, they fit into 1 KiB. */
    private static final int SHORT_KEY_BYTES = 128;

    /** Longer keys also fill the indexes that RocksDB builds in memory afterwards. */
    private static final int LONG_KEY_BYTES_PER_UNIT = 64;

    private KeyWeight() {}

    /** At least 1. */
    public static int of(int keyBytes) {
        return keyBytes <= SHORT_KEY_BYTES ? 1 : Math.ceilDiv(keyBytes, LONG_KEY_BYTES_PER_UNIT);
    }
}
