package io.raftkv.raft.node;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.RoleName;
import java.util.List;

/**
 * The status of a node as of its last turn.
 *
 * @param self id of this server
 * @param role its role
 * @param term the latest term it has seen
 * @param leader the leader of that term, 0 if unknown
 * @param firstLogIndex index of the first entry in its log, or of the next one if the log is empty; earlier entries
 *     have been compacted
 * @param lastLogIndex index of its last log entry
 * @param commitIndex index of the last entry known to be committed
 * @param appliedIndex index of the last entry applied to its state machine
 * @param configuration the latest configuration in its log
 * @param configurationIsCommitted whether that configuration is known to be committed
 * @param progress the progress of each other member if this server leads, otherwise empty
 */
public record RaftStatus(
        long self,
        RoleName role,
        long term,
        long leader,
        long firstLogIndex,
        long lastLogIndex,
        long commitIndex,
        long appliedIndex,
        Configuration configuration,
        boolean configurationIsCommitted,
        List<PeerProgress> progress) {}
