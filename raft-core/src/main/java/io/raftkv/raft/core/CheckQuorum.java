package io.raftkv.raft.core;

/**
 * Decides whether a leader may continue to lead (D 6.2). A leader that does not hear from a majority for an election
 * timeout steps down, so that clients and servers do not wait for it in vain (known bugs old-leader-starves-quorum,
 * half-deaf-leader). It also steps down if its own disk is silent for that long.
 */
final class CheckQuorum {

    private long quorumDeadline;

    CheckQuorum(Raft raft) {
        this.quorumDeadline = raft.now() + raft.electionTimeoutNanos();
    }

    /** When the leader steps down unless a majority and its own disk answer before, in nanoseconds. */
    long deadline() {
        return quorumDeadline;
    }

    /** Returns whether the leader may continue. If the deadline has come, sets the next one. */
    boolean holds(Peers peers, OwnDisk disk, Raft raft) {
        long now = raft.now();
        if (now < quorumDeadline) {
            return true;
        }
        long majorityHeard = raft.configuration()
                .reachedByMajority(server ->
                        server == raft.self() ? now : peers.get(server).lastContact());
        long diskHeard = disk.silentSince(now);
        quorumDeadline = Math.min(majorityHeard, diskHeard) + raft.electionTimeoutNanos();
        if (now < quorumDeadline) {
            return true;
        }
        raft.fired(majorityHeard <= diskHeard ? Rule.LOSE_QUORUM : Rule.LOSE_DISK);
        return false;
    }
}
