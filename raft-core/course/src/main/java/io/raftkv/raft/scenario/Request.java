package io.raftkv.raft.scenario;

import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import org.jspecify.annotations.Nullable;

/** A client's request to a server, and the answer. */
public final class Request {

    private static final String NOTHING_YET = "";

    private String answer = NOTHING_YET;
    private String failure = NOTHING_YET;

    Request() {}

    /** The client has received an answer or, if {@code cause} is not null, an error. */
    void finish(@Nullable String told, @Nullable Throwable cause) {
        answer = told == null ? NOTHING_YET : told;
        failure = cause == null ? NOTHING_YET : describe(RaftNode.causeOf(cause));
    }

    private static String describe(Throwable cause) {
        String kind = cause instanceof RaftException ? cause.getClass().getSimpleName() + ": " : "";
        return kind + cause.getMessage();
    }

    /** Whether the request was done and the client has the answer. */
    public boolean isDone() {
        return !answer.isEmpty();
    }

    /** Whether the client was told that the outcome is unknown. */
    public boolean isUnknown() {
        return failure.startsWith(RaftException.OutcomeUnknown.class.getSimpleName());
    }

    /** Whether the client was told that the request was not done and will not be. */
    public boolean hasFailed() {
        return !failure.isEmpty() && !isUnknown();
    }

    /** Whether the client has received no answer yet. */
    public boolean isPending() {
        return !isDone() && failure.isEmpty();
    }

    /** The answer or error that the client received; empty if none. */
    public String told() {
        return isDone() ? answer : failure;
    }
}
