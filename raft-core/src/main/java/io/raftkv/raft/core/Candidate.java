package io.raftkv.raft.core;

import java.util.HashSet;
import java.util.Set;

/** Asks for votes in a term that it has started (P 5.2 and Figure 2, rules for candidates). */
final class Candidate implements Role {

    private final Set<Long> votesGranted = new HashSet<>();
    private final long electionDeadline;

    private Candidate(long electionDeadline) {
        this.electionDeadline = electionDeadline;
    }

    /**
     * On conversion to candidate: increment currentTerm, vote for self, reset election timer, send RequestVote to all other
     * servers (P Figure 2). Its vote for itself counts when its disk has it, as any other vote does.
     */
    static Role start(RequestVote.Reason reason, Raft raft) {
        raft.fired(Rule.START_ELECTION);
        raft.startTerm(raft.currentTerm() + 1, raft.self());
        for (long other : raft.otherVoters()) {
            raft.send(new RequestVote(
                    raft.self(), other, raft.currentTerm(), raft.log().last(), reason));
        }
        raft.send(new RequestVoteResponse(raft.self(), raft.self(), raft.currentTerm(), true));
        return new Candidate(raft.newElectionDeadline());
    }

    @Override
    public long deadline() {
        return electionDeadline;
    }

    /** If election timeout elapses: start new election (P Figure 2). With pre-vote, the server first asks again. */
    @Override
    public Role onTick(Raft raft) {
        return raft.now() < electionDeadline ? this : raft.campaign();
    }

    /** If votes received from majority of servers: become leader (P Figure 2). */
    @Override
    public Role onRequestVoteResponse(RequestVoteResponse response, Raft raft) {
        if (response.voteGranted()) {
            votesGranted.add(response.from());
        }
        return raft.configuration().isMajority(votesGranted::contains) ? Leader.start(raft) : this;
    }

    @Override
    public String toString() {
        return "candidate with votes " + DebugText.servers(votesGranted);
    }
}
