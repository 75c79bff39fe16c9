package io.raftkv.raft.host;

import io.raftkv.raft.storage.StorageOptions;
import java.time.Duration;

/**
 * The configuration of a {@link RaftHost}.
 *
 * @param clusterId id of the cluster, not 0; also the {@code clusterId} of all its nodes
 * @param self id of this host, which is its id in the shared transport; not 0
 * @param electionTimeout the shortest election timeout of its groups. A host that is silent for half of it wakes them
 * @param heartbeatInterval how often it sends a heartbeat to each host; positive, and below the election timeout. Groups
 *     rest only if it is well below half of that timeout
 * @param journal the size of the journal at which all logs are forced and it begins anew, and the steps in which it grows
 */
public record HostConfig(
        long clusterId, long self, Duration electionTimeout, Duration heartbeatInterval, StorageOptions journal) {

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public HostConfig {
        if (clusterId == 0 || self == 0) {
            throw new IllegalArgumentException("clusterId and self must not be 0");
        }
        if (!heartbeatInterval.isPositive() || heartbeatInterval.compareTo(electionTimeout) >= 0) {
            throw new IllegalArgumentException("heartbeatInterval is " + heartbeatInterval
                    + ", but must be positive and below the electionTimeout of " + electionTimeout);
        }
    }

    /** The default timers of a node, 1 s and 100 ms, and a journal of 32 MiB. */
    public static HostConfig of(long clusterId, long self) {
        return new HostConfig(
                clusterId,
                self,
                Duration.ofSeconds(1),
                Duration.ofMillis(100),
                new StorageOptions(32L << 20, 1L << 20));
    }

    /** This configuration with other timers. */
    public HostConfig withTimers(Duration newElectionTimeout, Duration newHeartbeatInterval) {
        return new HostConfig(clusterId, self, newElectionTimeout, newHeartbeatInterval, journal);
    }

    /** This configuration with other sizes of the journal. */
    public HostConfig withJournal(StorageOptions newJournal) {
        return new HostConfig(clusterId, self, electionTimeout, heartbeatInterval, newJournal);
    }
}
