package io.raftkv.server.mvcc;

/** Limits the memory of a response. Called for each part by the thread that builds the response. */
@FunctionalInterface
public interface ResponseLimit {

    /** For callers that limit their responses in another way. */
    ResponseLimit UNLIMITED = bytes -> true;

    /** Reserves memory for the next part. Returns false if there is not enough, and the response must be abandoned. */
    boolean take(long bytes);

    /** Like {@link #take}, for the response to a write that was executed, which cannot be built again later. */
    default boolean takeAfterWrite(long bytes) {
        return take(bytes);
    }
}
