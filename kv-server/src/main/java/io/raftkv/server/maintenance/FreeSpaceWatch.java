package io.raftkv.server.maintenance;

import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.storage.StorageException;
import java.time.Duration;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the disk once a second. The store then leaves the remaining space to the log, and if the log itself has filled
 * the disk, it is shortened before anyone has to delete data.
 *
 * @param followFreeSpace adapts the store to the free space
 * @param nodes those whose state is in that store; may be a view that changes
 */
public record FreeSpaceWatch(Runnable followFreeSpace, Collection<? extends RaftNode<?>> nodes) implements LoopBody {

    private static final Logger LOG = LoggerFactory.getLogger(FreeSpaceWatch.class);

    private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    @Override
    public long run(long now) {
        try {
            followFreeSpace.run();
            for (var node : nodes) {
                if (!node.diskShortage().isEmpty()) {
                    node.persist();
                }
            }
        } catch (StorageException e) {
            LOG.warn(
                    "could not update the store's limit to the free disk space, will try again cause={}",
                    e.getMessage());
        }
        return now + EVERY_NANOS;
    }
}
