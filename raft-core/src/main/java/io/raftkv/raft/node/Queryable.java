package io.raftkv.raft.node;

import java.nio.ByteBuffer;

/**
 * A state that answers questions which arrive as bytes. Let your {@link InMemoryStateMachine.State} or your {@link
 * StateMachine} implement this, so that clients in other processes and those of the test kit can read without a log entry.
 *
 * @param <R> the answer
 */
public interface Queryable<R> {
    /**
     * Answers a question, under the rules of {@link RaftNode#query}: it must be quick, and must not change the state. An
     * exception affects only this question.
     *
     * @param question from its position to its limit
     */
    R query(ByteBuffer question);

    /**
     * Whether a {@code RaftServer} may run up to 16 queries at once, while the state applies commands or is saved. A query may then be
     * slow. It must see every command whose {@code apply} has returned, and no part of a command, as a transaction of a database does.
     * Loading, migrating and closing the state still wait for all queries. Must be constant.
     */
    default boolean allowsConcurrentQueries() {
        return false;
    }
}
