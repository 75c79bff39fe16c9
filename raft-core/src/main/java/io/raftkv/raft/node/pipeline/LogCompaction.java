package io.raftkv.raft.node.pipeline;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Input.StatePersisted.Followers;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.interceptor.DiskSpace;
import io.raftkv.raft.storage.RaftStorage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the log is kept for followers after the state machine has made its state durable (P 7). Entries
 * that a follower still needs to catch up after a snapshot are kept until the log takes too much disk space. On a full disk
 * none are kept, and followers that lag behind receive a snapshot.
 */
record LogCompaction(RaftNodeConfig config, Raft raft, RaftStorage storage, DiskSpace space, Consumer<Input> step) {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LogCompaction");

    /** Compacts the log. The state machine's state is durable up to {@code persistedIndex}. */
    void compact(long persistedIndex) {
        long formerFirst = raft.log().firstIndex();
        long neededFrom = raft.neededFrom();
        long bytes = storage.logSize().bytes();
        long maxBytes = config.snapshots().maxHeldLogBytes();
        var followers =
                !space.hasSpace() ? Followers.KEEP_NOTHING : bytes <= maxBytes ? Followers.HOLD : Followers.LET_GO;
        step.accept(new Input.StatePersisted(persistedIndex, followers));
        long first = raft.log().firstIndex();
        if (first > formerFirst && first > neededFrom) {
            LOG.warn(
                    "log or disk too full, discarded entries that a follower still needs; it will be sent another snapshot:"
                            + " logBytes={} maxHeldLogBytes={} neededFrom={} firstIndex={} server={}",
                    bytes,
                    maxBytes,
                    neededFrom,
                    first,
                    Long.toHexString(raft.self()));
        }
    }
}
