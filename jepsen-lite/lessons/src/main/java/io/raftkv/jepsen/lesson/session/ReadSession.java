package io.raftkv.jepsen.lesson.session;

/**
 * Keeps the reads of one client from going back in time, although each may be answered by another replica. The client
 * remembers the revision of the store that it has seen last, and shows no older one.
 */
public interface ReadSession {

    /** The client's own write has created this revision. */
    void wrote(long revision);

    /**
     * Whether the client may use an answer. If not, it must ask again, or ask another replica.
     *
     * @param revision of the replica that gave the answer
     */
    boolean accept(long revision);
}
