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
}
