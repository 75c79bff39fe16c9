package io.raftkv.raft.internal.node.status;

import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.RaftStatus;
import java.util.List;

/** Makes the state of the core visible to other threads after each turn of the consensus loop. Any thread may read it. */
public final class StatusPublisher {
    private final Raft raft;
    private final Listeners.ApplyProgress applier;
    private final AnnouncedMembers members;
    private final Removals removals;
    private final Listeners listeners;
    private final Lag lag = new Lag();
    private volatile RaftStatus status;

    public StatusPublisher(
            Raft raft,
            Listeners.ApplyProgress applier,
            AnnouncedMembers members,
            Removals removals,
            Listeners listeners) {
        this.raft = raft;
        this.applier = applier;
        this.members = members;
        this.removals = removals;
        this.listeners = listeners;
        this.status = statusOf(raft, applier.appliedIndex());
    }

    /** Must be called with each message from a peer, even one that the core does not receive. */
    public void onMessage(Message message) {
        lag.hear(message);
    }

    public void announceMembers() {
        members.observe(raft.log().configuration());
    }

    /** Whether this server has been removed from the cluster. Only for the consensus loop. */
    public boolean isRemoved() {
        return removals.includesSelf();
    }

    public void publish(long now, boolean isRemoved) {
        status = statusOf(raft, applier.appliedIndex());
        lag.observe(status.commitIndex(), status.appliedIndex(), now);
        listeners.observe(status, isRemoved);
    }

    public RaftStatus ofLastTurn() {
        return status;
    }

    /** The status as of the last turn, with the current applied index. */
    public RaftStatus current() {
        return withAppliedIndex(status, applier.appliedIndex());
    }

    public long entriesBehind(long now) {
        return lag.entries(applier.appliedIndex(), now);
    }

    /** Since when this server has lacked a committed entry, in nanoseconds; {@code Long.MAX_VALUE} if it lacks none. */
    public long behindSince() {
        return lag.since(applier.appliedIndex());
    }

    public void close() {
        status = afterStop(status);
        listeners.close();
    }

    /** The status of a core whose state machine contains the entries up to {@code appliedIndex}. */
    public static RaftStatus statusOf(Raft raft, long appliedIndex) {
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

    /** The status of a stopped node, which neither leads nor knows a leader. */
    private static RaftStatus afterStop(RaftStatus status) {
        return new RaftStatus(
                status.self(),
                status.role() == RoleName.LEADER ? RoleName.FOLLOWER : status.role(),
                status.term(),
                /* leader= */ 0,
                status.firstLogIndex(),
                status.lastLogIndex(),
                status.commitIndex(),
                status.appliedIndex(),
                status.configuration(),
                status.configurationIsCommitted(),
                List.of());
    }

    private static RaftStatus withAppliedIndex(RaftStatus status, long newAppliedIndex) {
        return new RaftStatus(
                status.self(),
                status.role(),
                status.term(),
                status.leader(),
                status.firstLogIndex(),
                status.lastLogIndex(),
                status.commitIndex(),
                newAppliedIndex,
                status.configuration(),
                status.configurationIsCommitted(),
                status.progress());
    }
}
