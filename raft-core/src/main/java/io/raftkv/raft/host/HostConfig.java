package io.raftkv.raft.host;

import io.raftkv.raft.storage.StorageOptions;
import java.time.Duration;

/**
 * The configuration of a {@link RaftHost}.
 *
 * @param clusterId id of the cluster, not 0; also the {@code clusterId} of all its nodes
 * @param self id of this host, which is its id in the shared transport; not 0
 * @param electionTimeout the shortest election timeout of its groups, at least 1 ms. The host sends five to ten
 *     heartbeats in this time to each other host, and wakes the groups of one that is silent for half of it
 * @param journal the size of the journal at which all logs are forced and it begins anew, and the steps in which it grows
 */
public record HostConfig(long clusterId, long self, Duration electionTimeout, StorageOptions journal) {

    /** Few, because they are all that idle groups cost. If they are late, the groups only wake up. */
    private static final int HEARTBEATS_PER_TIMEOUT = 5;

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

    Duration heartbeatInterval() {
        return electionTimeout.dividedBy(HEARTBEATS_PER_TIMEOUT);
    }

    /** This configuration with other sizes of the journal. */
    public HostConfig withJournal(StorageOptions newJournal) {
        return new HostConfig(clusterId, self, electionTimeout, newJournal);
    }
}
