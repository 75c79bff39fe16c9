package io.raftkv.jepsen.workload;

import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.workload.Attempt.Answer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the clients of one run do, and its checker. An object belongs to one run and one thread, because it remembers its earlier
 * operations, for example to keep values unique.
 *
 * @param <A> the kind of operation
 */
public interface Generator<A extends Invocation> {

    /**
     * The next operation of a client.
     *
     * @param client its number, from 0
     */
    A next(RandomGenerator random, int client);

    /**
     * The server to which a client sends its next request.
     *
     * @param servers the number of servers, at least 1
     * @return a number from 0 to {@code servers - 1}
     */
    default int chooseServer(RandomGenerator random, int client, int servers) {
        return random.nextInt(servers);
    }

    /**
     * Called when an operation of a client has ended, so that the next operation can depend on the answer.
     *
     * @param client its number, from 0
     * @param answer the answer that the client received; null if the operation failed or its outcome is unknown
     */
    default void ended(int client, A operation, @Nullable Answer answer) {}

    /**
     * The reads after everything is healed and all writes have ended. They run one after the other, and each is
     * repeated until it succeeds.
     */
    default List<A> finalReads() {
        return List.of();
    }

    /** The check of the history. */
    Checker checker();
}
