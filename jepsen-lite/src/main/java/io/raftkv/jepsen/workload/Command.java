package io.raftkv.jepsen.workload;

import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A command that a client is about to propose to a replicated state machine.
 *
 * @param function its name in the history
 * @param key of the event in the history; null if the state machine is one object
 * @param value the argument, as plain data; null if there is none
 * @param payload the proposal, from its position to its limit
 * @param answer converts the state machine's answer to plain data for the history
 * @param isQuery whether the payload is a question for a {@link io.raftkv.raft.node.Queryable} state, and no proposal
 * @param <R> the answer of the state machine
 */
public record Command<R>(
        String function,
        @Nullable String key,
        @Nullable Object value,
        ByteBuffer payload,
        Function<R, @Nullable Object> answer,
        boolean isQuery)
        implements Invocation {

    /**
     * Checks the payload.
     *
     * @throws IllegalArgumentException if its position is at its end, as after a last {@code put} without {@code flip()}
     */
    public Command {
        if (payload.position() > 0 && !payload.hasRemaining()) {
            throw new IllegalArgumentException("the command '" + function
                    + "' has no bytes, because the position of its buffer is at the end; call flip() after filling it");
        }
    }

    /** A command that is proposed. */
    public Command(
            String function,
            @Nullable String key,
            @Nullable Object value,
            ByteBuffer payload,
            Function<R, @Nullable Object> answer) {
        this(function, key, value, payload, answer, false);
    }

    /** Like {@link #of}, for a question that a server answers with {@code RaftNode.query}. */
    public static <R> Command<R> query(String function, @Nullable Object value, ByteBuffer question) {
        return new Command<>(function, null, value, question, answer -> answer, true);
    }

    /** A command whose answer already is plain data: null, a Boolean, Long or String, or a List or Map of these; or bytes. */
    public static <R> Command<R> of(String function, @Nullable Object value, ByteBuffer payload) {
        return new Command<>(function, null, value, payload, answer -> answer);
    }
}
