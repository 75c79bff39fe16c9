package io.raftkv.raft.core;

import java.util.HashSet;
import java.util.Set;

/**
 * Asks the other voters whether they would elect it in the next term, without starting that term (D 9.6). A server that
 * cannot reach a majority, or whose log is behind, stays in this role and does not disrupt the cluster.
 */
final class PreCandidate implements Role {

    private final Set<Long> votesPromised = new HashSet<>();
    private final long electionDeadline;

    private PreCandidate(long electionDeadline) {
        this.electionDeadline = electionDeadline;
    }

    /** Asks all other voters. The server's own answer counts only when its disk works, as theirs do. */
    static Role start(Raft raft) {
        raft.fired(Rule.ASK_BEFORE_ELECTION);
        for (long other : raft.otherVoters()) {
            raft.send(new PreVote(
                    raft.self(), other, raft.currentTerm(), raft.log().last()));
        }
        raft.send(new PreVoteResponse(raft.self(), raft.self(), raft.currentTerm(), true));
        return new PreCandidate(raft.newElectionDeadline());
    }

    @Override
    public long deadline() {
        return electionDeadline;
    }

    /** No server has won an election in the meantime: asks again. */
    @Override
    public Role onTick(Raft raft) {
        return raft.now() < electionDeadline ? this : start(raft);
    }

    /** Asks again, because the others may have noticed the loss of the leader since they refused. */
    @Override
    public Role onLeaderUnreachable(Raft raft) {
        return start(raft);
    }

    /** If a majority would vote for this server: starts the election. */
    @Override
    public Role onPreVoteResponse(PreVoteResponse response, Raft raft) {
        if (response.voteGranted()) {
            votesPromised.add(response.from());
        }
        return raft.configuration().isMajority(votesPromised::contains)
                ? Candidate.start(RequestVote.Reason.ELECTION_TIMEOUT, raft)
                : this;
    }

    @Override
    public Role onTimeoutNow(Raft raft) {
        return raft.takeOver();
    }

    @Override
    public String toString() {
        return "pre-candidate with promised votes " + DebugText.servers(votesPromised);
    }
}
