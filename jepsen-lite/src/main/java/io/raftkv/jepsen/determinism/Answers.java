package io.raftkv.jepsen.determinism;

import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.node.Queryable;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Turns the results of a user's state machine into what a client sees. */
public final class Answers {
    private Answers() {}

    /** The answer as plain data, with bytes in hexadecimal. Leaves the position of a buffer as it is. */
    @SuppressWarnings("unchecked") // a duplicate has the type of its original
    public static <R> @Nullable Object of(Command<R> command, R result) {
        Object answer = command.answer().apply(result instanceof ByteBuffer bytes ? (R) bytes.duplicate() : result);
        return switch (answer) {
            case ByteBuffer bytes -> Fields.hex(bytes);
            case byte[] bytes -> Fields.hex(ByteBuffer.wrap(bytes));
            case null, default -> answer;
        };
    }

    /**
     * Asks a state.
     *
     * @throws IllegalArgumentException if it is not {@link Queryable}
     */
    @SuppressWarnings("unchecked") // Queryable's contract
    public static <R> @Nullable Object ofQuery(Command<R> query, Object state) {
        return of(query, (R) queryable(state).query(query.payload().duplicate()));
    }

    /**
     * The state as one that answers questions.
     *
     * @throws IllegalArgumentException if it does not
     */
    public static Queryable<?> queryable(Object state) {
        if (state instanceof Queryable<?> queryable) {
            return queryable;
        }
        throw new IllegalArgumentException(
                "a client has a query, but " + state.getClass().getName() + " does not implement Queryable");
    }

    /** A command as a message names it. */
    public static String nameOf(Command<?> command) {
        return command.function()
                + (command.key() == null ? "" : " of key " + command.key())
                + (command.value() == null ? "" : " " + command.value());
    }

    /** Bytes as they stand in a history. */
    public static String textOf(ByteBuffer bytes) {
        return Fields.hex(bytes);
    }
}
