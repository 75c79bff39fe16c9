package io.raftkv.server.config;

import java.time.Duration;

/** How a server without data starts. */
public sealed interface ClusterStart {
    /** The only instance of {@link Bootstrapping}. */
    ClusterStart NEW = new Bootstrapping();

    /** The only instance of {@link Joining}. */
    ClusterStart EXISTING = new Joining();

    /** Searches, and may create the cluster by itself. */
    ClusterStart AUTO = new Searching(true);

    /** Searches, and creates a cluster only at the command {@code kvutl init}. */
    ClusterStart JOIN = new Searching(false);

    /** The server forms a new cluster together with others. */
    record Bootstrapping() implements ClusterStart {}

    /** The server becomes a member that was added to an existing cluster. */
    record Joining() implements ClusterStart {}

    /**
     * The server becomes a new member that replaces a damaged one, if its data directory is empty or belongs to the
     * damaged member.
     *
     * @param damaged id of the damaged member
     * @param otherwise how a server without data starts if the cluster has no such member; never creates a cluster by itself
     */
    record Rebuilding(long damaged, ClusterStart otherwise) implements ClusterStart {}

    /**
     * The server joins the cluster if there is one.
     *
     * @param createsCluster whether it forms a new one without a command, if no initial member has data
     */
    record Searching(boolean createsCluster) implements ClusterStart {}

    /**
     * If the cluster has a member with this server's name and peer URL whose data this server lacks, the server
     * replaces that member.
     *
     * @param otherwise how the server starts if there is no such member
     * @param delay how long the server waits for the data to appear
     */
    record RebuildingIfLost(ClusterStart otherwise, Duration delay) implements ClusterStart {}
}
