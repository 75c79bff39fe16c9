package io.raftkv.raft.exercise.course;

/** Thrown if a name, a folder or a file of the user cannot be used. The message says why, and what to do. */
public final class Unusable extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** {@code message} is one line for the user. */
    public Unusable(String message) {
        super(message);
    }
}
