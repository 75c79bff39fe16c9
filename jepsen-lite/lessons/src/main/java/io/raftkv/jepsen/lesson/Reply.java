package io.raftkv.jepsen.lesson;

import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows after a request.
 *
 * @param answer null if there was none
 * @param failure the reason for the refusal, or null if there was none
 * @param latency how long the client waited
 */
public record Reply<T>(@Nullable T answer, @Nullable Throwable failure, Duration latency) {

    /** The reply of a process that answers by itself, without a message. */
    public static <T> Reply<T> atOnce(T answer) {
        return new Reply<>(answer, null, Duration.ZERO);
    }

    /** Whether the request was executed. */
    public boolean isAnswered() {
        return answer != null;
    }

    /** Whether the request certainly had no effect. Without this and without an answer, nobody knows. */
    public boolean isRefused() {
        return failure != null && RaftNode.causeOf(failure) instanceof NotDoneException;
    }

    /** The answer, which must have arrived. */
    public T get() {
        if (answer == null) {
            throw new IllegalStateException("there was no answer");
        }
        return answer;
    }
}
