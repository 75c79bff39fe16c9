package io.raftkv.jepsen.released;

import io.raftkv.common.Internal;

/** Public types that no release has offered. */
public final class PublicExamples {

    private PublicExamples() {}

    /** Has the mark itself. */
    @Internal
    public interface Marked {
        /** Lies in a type with the mark. */
        interface Nested {}
    }

    /** Has no mark, although its supertype has. */
    public static final class Unmarked implements Marked {}
}
