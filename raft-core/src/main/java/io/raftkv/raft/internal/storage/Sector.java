package io.raftkv.raft.internal.storage;

/**
 * The unit that a drive writes. If a drive loses power, it may destroy the whole sector that it is writing, including
 * data that had been fsynced before. So bytes that a server relies on never share a sector with bytes written later,
 * unless there is another copy of them.
 */
public final class Sector {
    /** The largest sector size in use. */
    public static final int BYTES = 4096;

    private Sector() {}

    /** The first sector boundary at or after {@code offset}. */
    public static long atOrAfter(long offset) {
        return (offset + BYTES - 1) / BYTES * BYTES;
    }
}
