package io.raftkv.benchmarks.compare.raft;

import java.nio.ByteBuffer;

/**
 * One member, in this JVM, of a cluster of three with a certain Raft library. A response means that a majority has
 * forced the entry to disk.
 */
interface Contender extends AutoCloseable {

    /** Receives the result of a proposal. Called once, by any thread, so it must be fast. */
    interface Answer {

        /** The entry is committed, and the leader has applied it. */
        void applied();

        /** The outcome is unknown. */
        void failed(Throwable cause);
    }

    /** Whether this member is the leader and accepts proposals. Safe for use by any thread. */
    boolean leads();

    /** Starts to transfer the leadership if this member has it. */
    void handLeadershipTo(int member);

    /**
     * Proposes an entry without blocking; this member must be the leader.
     *
     * @param payload the bytes from its position to its limit; must not be changed afterwards, because not every
     *     library copies it
     */
    void propose(ByteBuffer payload, Answer answer);

    /** Stops the member. */
    @Override
    void close();
}
