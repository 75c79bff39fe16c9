package io.raftkv.raft.core;

/**
 * Asks the leader for the index that a follower must have applied before it serves its waiting reads (D 6.4). It also
 * confirms the leader for the reads that began before it was sent, so no later read may join them.
 *
 * @param from the follower
 * @param to the leader
 * @param term the follower's term
 * @param readId identifies the attempt; a retried read gets a new id, so that a response never serves another attempt
 */
public record ForwardedRead(long from, long to, long term, long readId) implements Message {

    /** The reads may be served once everything up to {@code readIndex} is applied. */
    public ForwardedReadResponse.Granted granted(long readIndex, long leaderTerm) {
        return new ForwardedReadResponse.Granted(to, from, leaderTerm, readId, readIndex);
    }

    /** The receiver cannot tell, because it does not lead {@code currentTerm}. */
    public ForwardedReadResponse.Refused refused(long currentTerm) {
        return new ForwardedReadResponse.Refused(to, from, currentTerm, readId);
    }
}
