package io.raftkv.raft.core;

/**
 * Asks "would you vote for me in the next term?", so that a server that cannot win an election does not increase any
 * server's term (D 9.6).
 *
 * <p>It carries the sender's current term, not the term of the possible election. The rule that the higher term wins
 * therefore applies to it as to every other message. Otherwise two servers could refuse each other for ever because
 * neither would learn the other's term (known bug prevote-term-stuck).
 *
 * @param from the server that may become a candidate
 * @param to the server that is asked
 * @param term the sender's current term; the vote would be for the term after it
 * @param lastLog index and term of the sender's last log entry
 */
public record PreVote(long from, long to, long term, LogPosition lastLog) implements Message {

    /** "I would vote for you." */
    public PreVoteResponse granted() {
        return new PreVoteResponse(to, from, term, true);
    }

    /** "I would not." {@code voterTerm} may be higher than the term of the server that asked. */
    public PreVoteResponse denied(long voterTerm) {
        return new PreVoteResponse(to, from, voterTerm, false);
    }

    @Override
    public String toString() {
        return DebugText.message(this, "lastLog=" + lastLog);
    }
}
