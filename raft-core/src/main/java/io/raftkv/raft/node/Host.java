package io.raftkv.raft.node;

import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.transport.Freight.Idle;
import org.jspecify.annotations.Nullable;

/**
 * The process as one of its many nodes sees it: it fsyncs their entries together, and sends one heartbeat for all of
 * them. {@code RaftHost} implements it. Any thread may call any method, and none blocks.
 */
public interface Host {

    /**
     * The last heartbeat of a peer's host.
     *
     * @param idle what it says about the peer; null if the peer has work to do, or is not running there
     */
    record Heartbeat(@Nullable Idle idle) {}

    /** The callbacks of a node for its host. Called by any thread, and must not block. */
    interface Guest {

        /** {@link #recentHeartbeat} may have changed for one of the peers. */
        void heartbeatsChanged();

        /** Fsyncs the node's own log, so that it no longer depends on the journal, and then runs {@code done}. */
        void settle(Runnable done);
    }

    /** The id of this node's group. */
    long group();

    /** Must be called once, before the node starts. */
    void admit(Guest guest);

    /** Runs {@code whenDurable} when this batch and all earlier ones of this node survive a power loss. */
    void commit(Journal.Batch batch, Runnable whenDurable);

    /**
     * Returns {@code now}.
     *
     * @deprecated never called, because a leader appends each proposal at once
     */
    @Deprecated
    default long nextBatchTime(long now, long maxWaitNanos) {
        return now;
    }

    /** Sets what the host's heartbeats say about this node; null while it has work to do. */
    void announce(@Nullable Idle idle);

    /** The last heartbeat of a peer's host; null if that host has been silent for most of an election timeout. */
    @Nullable
    Heartbeat recentHeartbeat(long peer);

    /** When the last heartbeat of a peer's host arrived, in nanoseconds of this node's clock; {@link Long#MIN_VALUE} if none has. */
    long lastHeard(long peer);

    /**
     * The node has stopped.
     *
     * @param failure why its own log could not be fsynced, which stops the host; null if it was fsynced
     */
    void leave(@Nullable Throwable failure);
}
