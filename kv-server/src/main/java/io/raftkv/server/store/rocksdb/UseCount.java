package io.raftkv.server.store.rocksdb;

import java.util.concurrent.atomic.AtomicInteger;

/** Counts the users of native memory, so that it is freed after the last one. The owner is the first user. */
final class UseCount {
    private final AtomicInteger users = new AtomicInteger(1);

    /** Adds a user. Returns false if the last one has already left. */
    boolean enter() {
        return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /** Removes a user, and returns whether it was the last. */
    boolean exit() {
        return users.decrementAndGet() == 0;
    }
}
