package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Input.StatePersisted.Followers;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.interceptor.DiskSpace;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.RaftNodeConfig;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the log is kept for followers after the state machine has made its state durable (P 7). Entries
 * that a follower still needs to catch up after a snapshot are kept until the log takes too much disk space. On a full disk
 * they are kept only briefly, and followers that still lag behind then receive a snapshot.
 */
final class LogCompaction {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.LogCompaction");

    private static final long CHECK_WHILE_FULL_NANOS = 1_000_000_000;

    /** Applying a backlog of entries needs the space that they take in the log. */
    private static final long PERSIST_WHILE_FULL_NANOS = 100_000_000;

    /** Writes are refused meanwhile, so a follower that keeps up gets the last entries. Its disk may have no room for a snapshot. */
    private static final long KEPT_WHILE_FULL_NANOS = 2_000_000_000;

    private final RaftNodeConfig config;
    private final Raft raft;
    private final RaftStorage storage;
    private final DiskSpace space;
    private final Consumer<Input> step;

    /** The size of the log at the last check of the pressure, or its smallest one since. */
    private long checkedBytes;

    private long checkWhileFullAt = Long.MIN_VALUE;
    private long persistWhileFullAt = Long.MIN_VALUE;
    private long hadSpaceAt;
    private boolean keepsLastEntries;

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

    /** Whether a state machine that stores its own state must persist it, so that a full disk gets the log's finished segments back. */
    boolean isTimeToShorten(long now) {
        if (space.hasSpace()) {
            hadSpaceAt = now;
            return false;
        }
        keepsLastEntries = now - hadSpaceAt < KEPT_WHILE_FULL_NANOS;
        boolean isTime = now >= persistWhileFullAt && storage.logSize().segments() > 1;
        if (isTime) {
            persistWhileFullAt = now + PERSIST_WHILE_FULL_NANOS;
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

    /** The last entry that all followers have, except those that are silent or need a snapshot anyway. */
    private long receivedIndex() {
        return raft.progress().stream()
                .filter(peer -> peer.state() != PeerProgress.State.SNAPSHOT
                        && peer.lastContactNanos() >= hadSpaceAt - KEPT_WHILE_FULL_NANOS)
                .mapToLong(PeerProgress::matchIndex)
                .reduce(Long.MAX_VALUE, Math::min);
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
        boolean isBriefly = followers == Followers.KEEP_NOTHING && keepsLastEntries;
        step.accept(new Input.StatePersisted(
                isBriefly ? Math.min(persistedIndex, receivedIndex()) : persistedIndex, followers));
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
