package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Message;
import java.util.concurrent.TimeUnit;

/**
 * Measures how far a server is behind its cluster's commit index. Under load, every server is a little behind, so only
 * a server that lacks entries for longer than {@link #NORMAL_NANOS} counts. Updated by the consensus loop; any thread may
 * read it.
 */
final class Lag {

    private static final long NORMAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile long committed;

    /** An index that was committed at {@link #markedAt}, and that had not been applied here at that time. */
    private volatile long mark;

    private volatile long markedAt;

    /** Learns from a leader's messages how much it has committed. */
    void hear(Message message) {
        if (message instanceof AppendEntries request) {
            committed = Math.max(committed, request.leaderCommit());
        }
    }

    /** Must be called in each turn, with the indexes of this server. */
    void observe(long commitIndex, long appliedIndex, long now) {
        committed = Math.max(committed, commitIndex);
        if (appliedIndex >= mark) {
            markedAt = now;
            mark = committed;
        }
    }

    long since(long appliedIndex) {
        return appliedIndex < mark ? markedAt : Long.MAX_VALUE;
    }

    /** The number of committed entries that this server lacks, 0 if it is not behind for long. */
    long entries(long appliedIndex, long now) {
        return appliedIndex < mark && now - markedAt > NORMAL_NANOS ? committed - appliedIndex : 0;
    }
}
