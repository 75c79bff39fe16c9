package io.raftkv.server.watch;

import java.util.concurrent.atomic.AtomicLong;

/** Limits the total memory of the watches of several keyspaces. Thread-safe. */
public final class WatchMemory {

    private final long maxBytes;
    private final AtomicLong taken = new AtomicLong();

    /** Further watches are refused while the open ones use more than about {@code maxBytes}. */
    public WatchMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** For a keyspace whose own limit is enough. */
    public static WatchMemory unlimited() {
        return new WatchMemory(Long.MAX_VALUE);
    }

    boolean isFull() {
        return taken.get() > maxBytes;
    }

    /** Counts memory; a negative amount releases it. */
    void add(long bytes) {
        taken.addAndGet(bytes);
    }
}
