package io.raftkv.raft.core;

/** Answers a {@link ForwardedRead}. */
public sealed interface ForwardedReadResponse extends Message {

    /** The {@link ForwardedRead#readId()} that is answered. */
    long readId();

    /**
     * No later leader existed when the request was sent, and {@code readIndex} was the sender's commit index after it
     * had received the request.
     *
     * @param from the leader
     * @param to the follower that asked
     * @param term the leader's term
     * @param readId the request's id
     * @param readIndex the index that must be applied before the reads are served
     */
    record Granted(long from, long to, long term, long readId, long readIndex) implements ForwardedReadResponse {}

    /**
     * The sender is not the leader, or lost its leadership before a majority confirmed it.
     *
     * @param from the server asked
     * @param to the follower that asked
     * @param term the sender's term
     * @param readId the request's id
     */
    record Refused(long from, long to, long term, long readId) implements ForwardedReadResponse {}
}
