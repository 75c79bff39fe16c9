package io.raftkv.raft.core;

import java.util.function.Supplier;

/**
 * Checks that are also made in production. After a broken invariant this server can no longer be trusted with the data
 * and must stop.
 */
public final class Invariants {

    private Invariants() {}

    /**
     * Does nothing when {@code holds}.
     *
     * @throws InvariantViolation otherwise, with the text of {@code message}, which names the rule and the values
     */
    public static void check(boolean holds, Supplier<String> message) {
        if (!holds) {
            throw violation(message.get());
        }
    }

    /**
     * What {@link #check} throws. Throw it directly in code that runs for every entry, where {@code check} would
     * allocate a lambda each time until the JVM has optimized it.
     */
    public static InvariantViolation violation(String message) {
        return new InvariantViolation(message);
    }

    /**
     * Checks a setting.
     *
     * @throws IllegalArgumentException unless it {@code holds}, with the field, its value and the requirement
     */
    public static void require(boolean holds, String field, Object value, String requirement) {
        if (!holds) {
            throw new IllegalArgumentException(field + " is " + value + ", but must be " + requirement);
        }
    }

    /** Thrown when this server has broken, or was about to break, one of Raft's guarantees. */
    public static final class InvariantViolation extends IllegalStateException {
        private static final long serialVersionUID = 1;

        InvariantViolation(String message) {
            super(message);
        }
    }
}
