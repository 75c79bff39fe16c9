package io.raftkv.server.maintenance;

import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.state.MvccStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a store {@linkplain MvccStore#separateValues separate its values} when it or its values have become large. */
public final class FormatUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(FormatUpgrade.class);

    private final MvccStore store;
    private final String keyspace;

    /** The name of the keyspace is for the log. */
    public FormatUpgrade(MvccStore store, String keyspace) {
        this.store = store;
        this.keyspace = keyspace;
    }

    /** Must be called regularly while the store is written. Does not block. */
    public void check() {
        if (isDue()) {
            LOG.info(
                    "the store or its values have become large, and it migrates to separate values (format 10) keyspace={}",
                    keyspace);
            store.separateValues();
        }
    }

    private boolean isDue() {
        try {
            return store.shouldSeparateValues();
        } catch (StorageException notMeasured) {
            return false; // until the next check
        }
    }
}
