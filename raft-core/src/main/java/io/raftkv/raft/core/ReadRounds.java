package io.raftkv.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads that add no log entry (D 6.4). A leader records its commit index, and a majority confirms in one round of
 * heartbeats that it still leads. The reads may then be served at that index. All waiting reads share a round. A round
 * in progress accepts no more reads, because a confirmation counts only for reads that arrived before it was requested.
 * Each attempt to read has its own id, so a confirmation never serves another attempt (known bug
 * readindex-retry-reused). Some reads need no round; see {@link #requested}.
 */
final class ReadRounds {

    /** The reads that the next round will serve. */
    private List<ForwardedRead> waiting = new ArrayList<>();

    /** The reads that the round in progress will serve, the number of that round, and the commit index when it began. */
    private List<ForwardedRead> confirming = List.of();

    private long confirmingRound;
    private long readIndex;

    /** The latest round; 0 before the first. Each leader counts from 0, so a round belongs to a term. */
    private long round;

    private final Lease lease;

    /** The rounds of a leader. They also renew its lease. */
    ReadRounds(Lease lease) {
        this.lease = lease;
    }

    long round() {
        return round;
    }

    Lease lease() {
        return lease;
    }

    /** A read waits for the next round, unless the lease (D 6.4.1) or the server that asks makes that unnecessary. */
    void requested(ForwardedRead read, Leader leader, Raft raft) {
        if (lease.isInForce(raft.now()) && leader.hasCommittedInItsTerm(raft)) {
            raft.fired(Rule.LEASE_READ);
            grantWithoutRound(read, leader, raft);
        } else if (isConfirmedBySender(read, raft) && leader.hasCommittedInItsTerm(raft)) {
            raft.fired(Rule.SENDER_CONFIRMS_READ);
            grantWithoutRound(read, leader, raft);
        } else {
            waiting.add(read);
        }
    }

    /**
     * Whether this leader and the follower that asks are a majority, as among three voters. D 6.4 would still start a
     * round, but that is not needed. The follower was in this term when it sent the request, and the leader still is.
     * So when the read began, neither had voted in a later term: a vote is durable before it is sent, and no crash can
     * undo it. And without one of their votes, no later leader existed. This holds however late the request arrives.
     */
    private static boolean isConfirmedBySender(ForwardedRead read, Raft raft) {
        return read.from() != raft.self()
                && raft.configuration().isMajority(server -> server == raft.self() || server == read.from());
    }

    /** A follower can serve the read only when it knows the commit index, which a round would have told it. */
    private static void grantWithoutRound(ForwardedRead read, Leader leader, Raft raft) {
        if (leader.peers().contains(read.from())) {
            leader.peers().get(read.from()).sendCommitIndex(leader, raft);
        }
        Forwarding.grant(read, raft.log().commitIndex(), raft);
    }

    /** If reads rely on a lease, starts a round that serves no read and only renews the lease. */
    void renewLease(Raft raft) {
        if (lease.isWanted()) {
            begin(raft);
        }
    }

    /** Starts the next round for reads, if reads are waiting and no round is in progress. */
    void beginForReads(Raft raft) {
        if (confirming.isEmpty() && !waiting.isEmpty()) {
            raft.fired(Rule.READ_ROUND);
            begin(raft);
            confirming = waiting;
            confirmingRound = round;
            waiting = new ArrayList<>();
            readIndex = raft.log().commitIndex();
        }
    }

    /** Every AppendEntries from now on carries the new round, and each response returns the round of its request. */
    private void begin(Raft raft) {
        round++;
        lease.begin(round, raft.now());
    }

    /** Serves the reads of the round in progress if a majority has confirmed that round or a later one. */
    void confirm(Peers peers, Raft raft) {
        long confirmedRound = raft.configuration()
                .reachedByMajority(server ->
                        server == raft.self() ? round : peers.get(server).confirmedRound());
        lease.confirm(confirmedRound);
        if (confirmedRound >= confirmingRound && !confirming.isEmpty()) {
            raft.fired(Rule.CONFIRM_READS);
            confirming.forEach(read -> Forwarding.grant(read, readIndex, raft));
            confirming = List.of();
        }
    }

    /**
     * Refuses all reads because this server no longer leads, so that no client waits in vain (known bug
     * readindex-dropped-silently).
     */
    void refuseAll(Raft raft) {
        confirming.forEach(read -> Forwarding.refuse(read, raft));
        waiting.forEach(read -> Forwarding.refuse(read, raft));
    }
}
