package io.raftkv.jepsen.workload.internal;

import org.jspecify.annotations.Nullable;

/** The operation had no effect and never will, so it may be recorded as failed. */
public class NotDoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates the exception with a reason for people. */
    public NotDoneException(String reason) {
        this(reason, null);
    }

    /** The same for an operation that was not begun because a step before it had failed. */
    public NotDoneException(String reason, @Nullable Throwable cause) {
        super(reason, cause, false, false); // raised for every refused operation: a stack trace would only cost
    }
}
