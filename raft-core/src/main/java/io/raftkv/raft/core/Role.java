package io.raftkv.raft.core;

/**
 * The role of a server (P 5.1, Figure 4) and how it responds in that role. Each method handles one kind of input. If
 * the input can change the role, the method returns the role afterwards, which is usually {@code this}. A role that
 * ends is dropped with everything that it knew.
 *
 * <p>{@link Raft} applies the rules for all servers before it calls any of these methods, so a message's term is the
 * server's current term.
 */
sealed interface Role permits Follower, PreCandidate, Candidate, Leader {

    /** The leader of the current term as far as this server knows, 0 for none. */
    default long leader() {
        return 0;
    }

    /** Whether this server believes that there is a working leader. It then votes for no other server (D 4.2.3). */
    default boolean trustsLeader(long now) {
        return false;
    }

    /** Returns this server to the follower role, in the current term. Its election timeout starts again. */
    default Role becomeFollower(Raft raft) {
        return new Follower(raft, Follower.TRUSTS_NOBODY);
    }

    /** This server has just adopted a higher term: convert to follower (P Figure 2, rules for all servers). */
    default Role onHigherTerm(Raft raft) {
        return becomeFollower(raft);
    }

    /** When {@link #onTick} must be called, in nanoseconds. */
    long deadline();

    /** The time of {@link #deadline} has come. */
    Role onTick(Raft raft);

    /** The leader may have died. */
    default Role onLeaderUnreachable(Raft raft) {
        return this;
    }

    /** If AppendEntries RPC received from new leader: convert to follower (P Figure 2, rules for candidates). */
    default Role onAppendEntries(AppendEntries request, Raft raft) {
        raft.fired(Rule.FOLLOW_NEW_LEADER);
        return becomeFollower(raft).onAppendEntries(request, raft);
    }

    /** A snapshot from the leader of the current term has arrived. Like AppendEntries, it shows who leads. */
    default Role onInstallSnapshot(InstallSnapshot request, Raft raft) {
        raft.fired(Rule.FOLLOW_NEW_LEADER);
        return becomeFollower(raft).onInstallSnapshot(request, raft);
    }

    /** The leader of the current term tells this server to take over. */
    default Role onTimeoutNow(Raft raft) {
        return this;
    }

    /** The response to a request that this server sent in the current term. */
    default Role onAppendEntriesResponse(AppendEntriesResponse response, Raft raft) {
        return this;
    }

    /** The response to a request for a vote in the current term. */
    default Role onRequestVoteResponse(RequestVoteResponse response, Raft raft) {
        return this;
    }

    /** The response to a pre-vote that this server asked for in the current term. */
    default Role onPreVoteResponse(PreVoteResponse response, Raft raft) {
        return this;
    }

    /**
     * Clients propose commands. Only a leader accepts them. Other servers neither forward them again nor refuse them,
     * because this may be a late copy of a message whose proposals were accepted while this server led.
     * The sender can learn their outcome from the log of the next leader.
     */
    default void onProposals(ForwardedProposals request, Raft raft) {}

    /** A client requests a membership change, which is treated like a proposal. */
    default void onChange(ForwardedChange request, Raft raft) {}

    /** Clients request a read. Only a leader can tell from which index it may be served. */
    default void onRead(ForwardedRead request, Raft raft) {
        Forwarding.refuse(request, raft);
    }

    /** A leadership transfer is requested; target 0 stands for the voter whose log is most complete. */
    default void onTransferRequested(long target, Raft raft) {
        raft.effects().refuseTransfer(target, Effects.RefusedTransfer.Reason.NOT_LEADER);
    }

    /** Whether this server is the leader and is transferring its leadership. */
    default boolean isHandingOver() {
        return false;
    }

    /** The snapshot that this server requested as leader has been created. */
    default void onSnapshotTaken(long lastIncludedIndex, Raft raft) {}

    /** The transfer of a snapshot that this server started as leader has ended, successfully or not. */
    default void onSnapshotTransferEnded(InstallSnapshot request, Raft raft) {}

    /** The lowest index that the log must keep because of this role. */
    default long neededFrom(Raft raft) {
        return Long.MAX_VALUE;
    }

    /** Entries that this server requested from its disk as leader. */
    default void onEntriesRead(Input.EntriesRead read, Raft raft) {}

    /** Sends what has become ready since the last call. */
    default void replicate(Raft raft) {}
}
