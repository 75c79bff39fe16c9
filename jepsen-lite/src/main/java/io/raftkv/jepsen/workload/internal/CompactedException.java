package io.raftkv.jepsen.workload.internal;

/**
 * A read asked for a revision that the store has already compacted. Nothing was changed, and this is not an error of
 * the store.
 */
public final class CompactedException extends NotDoneException {
    private static final long serialVersionUID = 1;

    /** Creates the exception with the store's message. */
    public CompactedException(String reason) {
        super(reason);
    }
}
