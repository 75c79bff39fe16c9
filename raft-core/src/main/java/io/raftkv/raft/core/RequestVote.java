package io.raftkv.raft.core;

/**
 * Invoked by candidates to gather votes (P 5.2 and Figure 2).
 *
 * @param from the candidate ({@code candidateId})
 * @param to the server that is asked
 * @param term the candidate's term
 * @param lastLog index and term of the candidate's last log entry ({@code lastLogIndex}, {@code lastLogTerm})
 * @param reason why the candidate campaigns
 */
public record RequestVote(long from, long to, long term, LogPosition lastLog, Reason reason) implements Message {

    /** Why a server stands for election. */
    public enum Reason {
        /** Its election timeout elapsed (P 5.2). Servers that hear from a leader do not vote for it (D 4.2.3). */
        ELECTION_TIMEOUT,
        /**
         * The leader told it to (D 3.10), so the other servers do not protect that leader (known bug
         * transfer-blocked-by-lease).
         */
        LEADERSHIP_TRANSFER
    }

    /** The vote is granted. */
    public RequestVoteResponse granted() {
        return new RequestVoteResponse(to, from, term, true);
    }

    /** The vote is denied. {@code voterTerm} may be higher than the candidate's term. */
    public RequestVoteResponse denied(long voterTerm) {
        return new RequestVoteResponse(to, from, voterTerm, false);
    }

    @Override
    public String toString() {
        return DebugText.message(this, "lastLog=" + lastLog + ", reason=" + reason);
    }
}
