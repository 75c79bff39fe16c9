package io.raftkv.raft.node.pipeline;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Input.StatePersisted.Followers;
import io.raftkv.raft.core.PeerProgress;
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
final class LogCompaction {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LogCompaction");

    private static final long CHECK_WHILE_FULL_NANOS = 1_000_000_000;

    private final RaftNodeConfig config;
    private final Raft raft;
    private final RaftStorage storage;
    private final DiskSpace space;
    private final Consumer<Input> step;

    /** The size of the log at the last check of the pressure, or its smallest one since. */
    private long checkedBytes;

    private long checkWhileFullAt = Long.MIN_VALUE;

    LogCompaction(RaftNodeConfig config, Raft raft, RaftStorage storage, DiskSpace space, Consumer<Input> step) {
        this.config = config;
        this.raft = raft;
        this.storage = storage;
        this.space = space;
        this.step = step;
    }

    long logBytes() {
        return storage.logSize().bytes();
    }

    /** True whenever the log has grown by half a segment, and once a second while it has segments to spare on a full disk. */
    boolean isTimeToCheckPressure(long now) {
        var size = storage.logSize();
        checkedBytes = Math.min(checkedBytes, size.bytes());
        boolean isTime = size.segments() > 1
                && (size.bytes() - checkedBytes >= config.storage().segmentBytes() / 2
                        || (now >= checkWhileFullAt && !space.hasSpace()));
        if (isTime) {
            checkedBytes = size.bytes();
            checkWhileFullAt = now + CHECK_WHILE_FULL_NANOS;
        }
        return isTime;
    }

    /** The last entry that no follower needs, of those that keep up or are catching up after a snapshot. */
    private long replicatedIndex() {
        return raft.progress().stream()
                .filter(peer -> peer.state() == PeerProgress.State.REPLICATE)
                .mapToLong(PeerProgress::matchIndex)
                .reduce(raft.neededFrom() - 1, Math::min);
    }

    /**
     * Compacts the log. The state machine's state is durable up to {@code persistedIndex}.
     *
     * @param retainsLeast whether to keep only what the followers need now
     */
    void compact(long persistedIndex, boolean retainsLeast) {
        long formerFirst = raft.log().firstIndex();
        long neededFrom = raft.neededFrom();
        long bytes = storage.logSize().bytes();
        long maxBytes = config.snapshots().maxHeldLogBytes();
        var followers =
                !space.hasSpace() ? Followers.KEEP_NOTHING : bytes <= maxBytes ? Followers.HOLD : Followers.LET_GO;
        step.accept(new Input.StatePersisted(persistedIndex, followers));
        if (retainsLeast) {
            step.accept(new Input.StatePersisted(Math.min(persistedIndex, replicatedIndex()), Followers.KEEP_NOTHING));
        }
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
