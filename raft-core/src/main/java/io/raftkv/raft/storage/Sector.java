package io.raftkv.raft.storage;

/**
 * The unit that a drive writes. If a drive loses power, it may destroy the whole sector that it is writing, including
 * data that had been fsynced before. So bytes that a server relies on never share a sector with bytes written later,
 * unless there is another copy of them.
 */
final class Sector {
    /** The largest sector size in use. */
    static final int BYTES = 4096;

    private Sector() {}

    /** The first sector boundary at or after {@code offset}. */
    static long atOrAfter(long offset) {
        return (offset + BYTES - 1) / BYTES * BYTES;
    }
}
