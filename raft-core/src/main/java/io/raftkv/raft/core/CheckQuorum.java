package io.raftkv.raft.core;

/**
 * Decides whether a leader may continue to lead (D 6.2). A leader that does not hear from a majority for an election
 * timeout steps down, so that clients and servers do not wait for it in vain (known bugs old-leader-starves-quorum,
 * half-deaf-leader).
 */
final class CheckQuorum {

    private static final int MAX_FIRST_TIMEOUTS = 10;

    private long quorumDeadline;

    /**
     * If several terms have passed without a commit, a round trip may take longer than an election timeout. So a new leader waits for
     * the first answers one timeout for each such term. Later answers follow each other at the pace of the heartbeats.
     */
    CheckQuorum(Raft raft) {
        long failedTerms = raft.currentTerm() - raft.log().termAt(raft.log().commitIndex()) - 1;
        long timeouts = Math.max(1, Math.min(failedTerms, MAX_FIRST_TIMEOUTS));
        this.quorumDeadline = raft.now() + timeouts * raft.electionTimeoutNanos();
    }

    /** When the leader steps down unless a majority answers before, in nanoseconds. */
    long deadline() {
        return quorumDeadline;
    }

    /** Returns whether the leader may continue. If the deadline has come, sets the next one. */
    boolean holds(Peers peers, Raft raft) {
        long now = raft.now();
        if (now < quorumDeadline) {
            return true;
        }
        long majorityHeard = raft.configuration()
                .reachedByMajority(server ->
                        server == raft.self() ? now : peers.get(server).lastContact());
        quorumDeadline = majorityHeard + raft.electionTimeoutNanos();
        if (now < quorumDeadline) {
            return true;
        }
        raft.fired(Rule.LOSE_QUORUM);
        return false;
    }
}
