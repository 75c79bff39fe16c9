package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;

/** Checks one promise on a history. Stateless, so threads may share it. */
public interface Checker {

    /** The name of the check, for the report's heading. */
    String name();

    /**
     * Judges a history. Interrupting the thread ends a long search with {@link Verdict.Unknown}.
     *
     * @throws UnsuitableEventException if an event does not belong to the checker's workload
     */
    Verdict check(History history) throws UnsuitableEventException;
}
