package io.raftkv.raft.core;

/** Follows a leader or waits for one. If it hears from none for an election timeout, it begins an election (P 5.2). */
final class Follower implements Role {

    /** The value of {@code trustUntil} for a server that has not heard from a leader. */
    static final long TRUSTS_NOBODY = Long.MIN_VALUE;

    private long leader;

    /** Until this time it votes for no other server, because it has heard from a leader. */
    private long trustUntil;

    private long electionDeadline;

    /** A follower that does not know the leader of the current term yet. */
    Follower(Raft raft, long trustUntil) {
        this.trustUntil = trustUntil;
        this.electionDeadline = raft.newElectionDeadline();
    }

    /**
     * A follower after a restart. It may have heard from a leader just before the restart and no longer know which one.
     * If reads rely on leases, it therefore protects that leader for one election timeout, as if it still knew it (D
     * 6.4.1).
     */
    static Follower afterRestart(Raft raft) {
        boolean mayHavePromised = raft.config().readPolicy() instanceof ReadPolicy.Lease;
        return new Follower(raft, mayHavePromised ? endOfTrust(raft) : TRUSTS_NOBODY);
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public boolean trustsLeader(long now) {
        return now < trustUntil;
    }

    /** Keeps {@code trustUntil}: the leader's lease relies on it (D 6.4.1). */
    @Override
    public Role becomeFollower(Raft raft) {
        return new Follower(raft, trustUntil);
    }

    /**
     * The election timer keeps running (P Figure 2). Otherwise a candidate that cannot win, but times out sooner, would keep
     * this server from ever standing. The trust in the former leader lasts, too (D 6.4.1).
     */
    @Override
    public Role onHigherTerm(Raft raft) {
        var next = new Follower(raft, trustUntil);
        next.electionDeadline = electionDeadline;
        return next;
    }

    @Override
    public long deadline() {
        return electionDeadline;
    }

    /**
     * Election timeout elapses without receiving AppendEntries from current leader or granting vote to candidate (P
     * Figure 2).
     */
    @Override
    public Role onTick(Raft raft) {
        if (raft.now() < electionDeadline) {
            return this;
        }
        raft.fired(Rule.ELECTION_TIMEOUT);
        return raft.mayStand() ? raft.campaign() : becomeFollower(raft);
    }

    /**
     * Starts a pre-vote without waiting for the election timeout (not in P or D). Followers that still reach the leader refuse it, so a
     * wrong hint deposes nobody. The hint is ignored without pre-vote, and if a lease relies on {@code trustUntil} (D 6.4.1).
     */
    @Override
    public Role onLeaderUnreachable(Raft raft) {
        boolean hasPreVote = raft.config().elections() == RaftConfig.Elections.WITH_PRE_VOTE;
        boolean hasLeases = raft.config().readPolicy() instanceof ReadPolicy.Lease;
        if (leader == 0 || !hasPreVote || hasLeases || !raft.mayStand()) {
            return this;
        }
        raft.fired(Rule.SUSPECT_LEADER);
        if (raft.handicapNanos() == 0) {
            return raft.campaign();
        }
        // Servers with a higher priority ask first, and get this server's vote.
        trustUntil = TRUSTS_NOBODY;
        electionDeadline = Math.min(electionDeadline, raft.now() + raft.handicapNanos());
        return this;
    }

    @Override
    public Role onTimeoutNow(Raft raft) {
        return raft.takeOver();
    }

    /**
     * Receiver implementation of AppendEntries (P Figure 2). {@link Raft} has done 1., so the request is of the current
     * term.
     */
    @Override
    public Role onAppendEntries(AppendEntries request, Raft raft) {
        hearFrom(request.from(), raft);

        if (!raft.log().contains(request.prevLog())) { // 2.
            raft.fired(Rule.APPEND_ENTRIES_2);
            raft.send(request.rejected(raft.log().lastPossiblyShared(request.prevLog())));
            return this;
        }
        raft.log().reconcile(request.entries(), raft.effects()); // 3. and 4.

        long lastNewIndex = request.prevLog().index() + request.entries().size();
        followCommitIndex(request.leaderCommit(), lastNewIndex, raft); // 5.

        raft.send(request.accepted(lastNewIndex));
        return this;
    }

    /** 5. If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry). */
    private static void followCommitIndex(long leaderCommit, long lastNewIndex, Raft raft) {
        long index = Math.min(leaderCommit, lastNewIndex);
        if (index > raft.log().commitIndex()) {
            raft.fired(Rule.APPEND_ENTRIES_5);
            raft.log().commitUpTo(index, raft.effects());
        }
    }

    /**
     * Receiver implementation of InstallSnapshot (P Figure 13). {@link Raft} does 1.; the code that received the chunks
     * has done 2. to 5., and the chunks are durable. The paper does not have the first check below: a snapshot that
     * holds only entries already committed here is late, and is ignored. The response is sent when the log that starts
     * after the snapshot is durable, too (known bug snapshot-not-forced).
     */
    @Override
    public Role onInstallSnapshot(InstallSnapshot request, Raft raft) {
        hearFrom(request.from(), raft);
        LogPosition lastIncluded = request.snapshot().lastIncluded();

        if (lastIncluded.index() <= raft.log().commitIndex()) {
            raft.fired(Rule.SNAPSHOT_IS_OLD);
        } else if (raft.log().contains(lastIncluded)) {
            raft.fired(Rule.SNAPSHOT_IN_LOG);
            raft.log()
                    .commitUpTo(lastIncluded.index(), raft.effects()); // 6. the log stays, and its entries are applied
        } else {
            raft.fired(Rule.INSTALL_SNAPSHOT);
            raft.log().reset(request.snapshot(), raft.effects()); // 7. and 8.
        }
        raft.send(request.accepted(raft.log().commitIndex()));
        return this;
    }

    /** Notes who leads, and resets the election timer (P 5.2). */
    private void hearFrom(long sender, Raft raft) {
        Invariants.check(
                leader == 0 || leader == sender,
                () -> "two leaders in term " + raft.currentTerm() + ": " + leader + " and " + sender);
        raft.fired(Rule.RESET_ELECTION_TIMER);
        leader = sender;
        trustUntil = endOfTrust(raft);
        electionDeadline = raft.newElectionDeadline();
    }

    private static long endOfTrust(Raft raft) {
        return raft.now() + raft.electionTimeoutNanos();
    }

    @Override
    public String toString() {
        return leader == 0 ? "follower without a leader" : "follower of " + DebugText.server(leader);
    }
}
