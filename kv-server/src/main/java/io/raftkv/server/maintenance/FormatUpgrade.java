package io.raftkv.server.maintenance;

import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.members.ClusterVersion;
import io.raftkv.server.state.MvccStore;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a store {@linkplain MvccStore#separateValues separate its values} when it or its values have become large, but not during a rolling
 * upgrade: a member of an earlier release could not install its snapshots. For use by one thread.
 */
public final class FormatUpgrade {
    private static final Logger LOG = LoggerFactory.getLogger(FormatUpgrade.class);

    private final MvccStore store;
    private final String keyspace;
    private final ClusterVersion machines;
    private CompletableFuture<?> asking = CompletableFuture.completedFuture(null);

    /** Needs the version of the first keyspace, because a replica can move to any machine. */
    public FormatUpgrade(MvccStore store, String keyspace, ClusterVersion machines) {
        this.store = store;
        this.keyspace = keyspace;
        this.machines = machines;
    }

    /** Must be called regularly while the store is written. Does not block. */
    public void check() {
        if (asking.isDone() && isDue()) {
            asking = machines.hasReached(ClusterVersion.SEPARATE_VALUES).thenAccept(all -> {
                if (all) {
                    LOG.info(
                            "the store or its values have become large, and it migrates to separate values (format 10) keyspace={}",
                            keyspace);
                    store.separateValues();
                }
            });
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
