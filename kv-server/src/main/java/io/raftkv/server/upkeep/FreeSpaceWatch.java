package io.raftkv.server.upkeep;

import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.rocksdb.RocksStore;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the disk once a second. The store then leaves the remaining space to the log, and if the log itself has filled
 * the disk, it is shortened before anyone has to delete data.
 */
public record FreeSpaceWatch(RocksStore store, RaftNode<?> node) implements LoopBody {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceWatch.class);

    private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    @Override
    public long run(long now) {
        try {
            store.followFreeSpace();
            if (!node.diskShortage().isEmpty()) {
                node.persist();
            }
        } catch (StorageException e) {
            LOG.warn(
                    "could not update the store's limit to the free disk space, will try again cause={}",
                    e.getMessage());
        }
        return now + EVERY_NANOS;
    }
}
