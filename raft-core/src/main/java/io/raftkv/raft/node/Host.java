package io.raftkv.raft.node;

import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.transport.RoutedMessage.Idle;
import org.jspecify.annotations.Nullable;

/**
 * A node's interface to a process that runs the nodes of many Raft groups. The host fsyncs their entries together, and sends one
 * heartbeat for all of them. {@code RaftHost} implements it. Any thread may call any method, and none blocks.
 */
public interface Host {

    /**
     * The last heartbeat of a peer's host.
     *
     * @param idle the peer's idle state according to that heartbeat; null if the peer has work to do, or is not running there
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

    /** Registers the node's callbacks with the host. Must be called once, before the node starts. */
    void admit(Guest guest);

    /** Runs {@code whenDurable} when this batch and all earlier ones of this node survive a power loss. */
    void commit(Journal.Batch batch, Runnable whenDurable);

    /** Sets the idle state that the host's heartbeats report for this node; null while the node has work to do. */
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
