package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.storage.StorageException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The region with the current state of a store, which an installed snapshot replaces. Keeps the region open for each
 * use. The owner may release a region only after it has replaced it here, or closed this. Safe for use by any thread.
 */
final class LiveRegion {
    private final String store;
    private volatile Region region;
    private volatile boolean closed;

    /**
     * Begins with a region.
     *
     * @param store names the store in messages
     */
    LiveRegion(Region region, String store) {
        this.region = region;
        this.store = store;
    }

    <T> T call(Function<Region, T> work) {
        var entered = enter();
        try {
            return work.apply(entered);
        } finally {
            entered.exit();
        }
    }

    void run(Consumer<Region> work) {
        var entered = enter();
        try {
            work.accept(entered);
        } finally {
            entered.exit();
        }
    }

    /** The current region, which is not kept open for the caller. */
    Region peek() {
        return region;
    }

    void replace(Region next) {
        region = next;
    }

    boolean isClosed() {
        return closed;
    }

    void checkOpen() {
        if (closed) {
            throw new StorageException(store + " is closed");
        }
    }

    /** Refuses new uses. */
    void close() {
        closed = true;
    }

    /** The current region, which stays open until the caller exits it. */
    Region enter() {
        while (true) {
            checkOpen();
            var current = region;
            if (current.enter()) {
                return current;
            }
            // The region was replaced meanwhile, so the next attempt finds its successor.
        }
    }
}
