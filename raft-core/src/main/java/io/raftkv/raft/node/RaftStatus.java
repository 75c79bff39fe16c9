package io.raftkv.raft.node;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.core.Raft;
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
        List<PeerProgress> progress) {

    /** The status of a core whose state machine contains the entries up to {@code appliedIndex}. */
    static RaftStatus of(Raft raft, long appliedIndex) {
        return new RaftStatus(
                raft.self(),
                raft.role(),
                raft.currentTerm(),
                raft.leader(),
                raft.log().firstIndex(),
                raft.log().lastIndex(),
                raft.log().commitIndex(),
                appliedIndex,
                raft.configuration(),
                raft.log().configuration().index() <= raft.log().commitIndex(),
                raft.progress());
    }

    /** Whether the log has never had an entry. A log that begins after entry 1 is that of a restored backup. */
    boolean hasEmptyLog() {
        return lastLogIndex < firstLogIndex && firstLogIndex <= 2;
    }

    /** A node that has stopped does not lead, and follows nobody. */
    RaftStatus afterStop() {
        return new RaftStatus(
                self,
                role == RoleName.LEADER ? RoleName.FOLLOWER : role,
                term,
                /* leader= */ 0,
                firstLogIndex,
                lastLogIndex,
                commitIndex,
                appliedIndex,
                configuration,
                configurationIsCommitted,
                List.of());
    }

    RaftStatus withAppliedIndex(long newAppliedIndex) {
        return new RaftStatus(
                self,
                role,
                term,
                leader,
                firstLogIndex,
                lastLogIndex,
                commitIndex,
                newAppliedIndex,
                configuration,
                configurationIsCommitted,
                progress);
    }
}
