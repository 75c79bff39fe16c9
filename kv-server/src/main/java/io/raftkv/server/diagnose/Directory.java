package io.raftkv.server.diagnose;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.server.members.ClusterIdentity;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The facts about a data directory. */
sealed interface Directory {

    Path path();

    /** Its replicas of the keyspaces besides the first. */
    default List<KeyspaceReplica> replicas() {
        return List.of();
    }

    /**
     * A replica of a keyspace besides the first.
     *
     * @param damage empty if it is intact
     */
    record KeyspaceReplica(String keyspace, String damage, boolean hasAlarm) {}

    /** The directory does not exist, or contains no data of a member. */
    record Empty(Path path) implements Directory {}

    /** It has committed entries that the other members have lost. */
    record WithLostWrites(Path path, String reason) implements Directory {}

    /** The directory could not be examined, which says nothing about its data. */
    record Unreadable(Path path, String reason) implements Directory {}

    /**
     * A server would refuse it.
     *
     * @param owner null if that is unknown, too
     */
    record Damaged(Path path, @Nullable ClusterIdentity owner, String reason, List<KeyspaceReplica> replicas)
            implements Directory {}

    /**
     * A server can start with it.
     *
     * @param nonces those of its cluster's bootstrap
     * @param lastEntry the end of the log
     * @param members the latest configuration in the log
     * @param appliedIndex the last entry that the store contains
     * @param revision that of the store
     */
    record Intact(
            Path path,
            ClusterIdentity owner,
            Map<Long, Long> nonces,
            LogPosition lastEntry,
            Configuration members,
            long appliedIndex,
            long revision,
            List<KeyspaceReplica> replicas)
            implements Directory {}
}
