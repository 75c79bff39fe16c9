package io.raftkv.raft.storage;

/**
 * There is too little disk space for a snapshot, and no state was changed. Thrown by a state machine that is asked to take
 * or to receive one, it does not stop the server: the snapshot is tried again later. The message says what is
 * missing, and what to do.
 */
public final class NoSpaceException extends StorageException {
    private static final long serialVersionUID = 1;

    /** A refusal without a cause. */
    public NoSpaceException(String message) {
        super(message);
    }
}
