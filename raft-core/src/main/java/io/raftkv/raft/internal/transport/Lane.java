package io.raftkv.raft.internal.transport;

import java.util.Locale;

/**
 * One of the two connections from a server to a peer. Each lane is a stream with its own connection, so a large
 * snapshot never delays a heartbeat.
 */
public enum Lane {
    /** The algorithm's messages. */
    CONSENSUS,
    /** Snapshots. */
    SNAPSHOT;

    /** The name in logs and in the tags of meters. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
