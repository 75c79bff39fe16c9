package io.raftkv.raft.host;

import io.raftkv.raft.storage.StorageOptions;
import java.time.Duration;

/**
 * The configuration of a {@link RaftHost}.
 *
 * @param clusterId id of the cluster, not 0; also the {@code clusterId} of all its nodes
 * @param self id of this host, which is its id in the shared transport; not 0
 * @param electionTimeout the shortest election timeout of its groups, at least 1 ms. An idle host sends about three
 *     heartbeats in this time to each other host, and wakes the groups of one that is silent for 65 % of it
 * @param journal the size of the journal at which all logs are fsynced and it begins anew, and the steps in which it grows
 */
public record HostConfig(long clusterId, long self, Duration electionTimeout, StorageOptions journal) {

    /** Heartbeats are rare, because they are all that idle groups cost. If they are late, the groups only wake up. */
    private static final int INTERVAL_PERCENT = 35;

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public HostConfig {
        if (clusterId == 0 || self == 0) {
            throw new IllegalArgumentException("clusterId and self must not be 0");
        }
        if (electionTimeout.toMillis() < 1) {
            throw new IllegalArgumentException("electionTimeout is " + electionTimeout + ", but must be at least 1 ms");
        }
    }

    /** A node's default election timeout of 1 s, and a journal of 32 MiB. */
    public static HostConfig of(long clusterId, long self) {
        return new HostConfig(clusterId, self, Duration.ofSeconds(1), new StorageOptions(32L << 20, 1L << 20));
    }

    /** This configuration with another election timeout. */
    public HostConfig withElectionTimeout(Duration newElectionTimeout) {
        return new HostConfig(clusterId, self, newElectionTimeout, journal);
    }

    /** The longest time between two heartbeats. */
    Duration heartbeatInterval() {
        return Duration.ofNanos(electionTimeout.toNanos() / 100 * INTERVAL_PERCENT);
    }

    /** Leaves a group that wakes the rest of its election timeout to reach its peers itself. */
    Duration silence() {
        return electionTimeout.minus(heartbeatInterval());
    }

    /** This configuration with other sizes of the journal. */
    public HostConfig withJournal(StorageOptions newJournal) {
        return new HostConfig(clusterId, self, electionTimeout, newJournal);
    }
}
