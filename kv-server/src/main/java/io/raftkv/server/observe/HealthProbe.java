package io.raftkv.server.observe;

import java.util.concurrent.CompletableFuture;

/** Checks the health of this member. */
public interface HealthProbe {

    /**
     * Whether clients can be served now: there is a leader, and a linearizable read succeeds. Does not block. The
     * caller handles timeouts, and treats a failure as bad health. Safe for use by any thread.
     */
    CompletableFuture<Health> linearizable();

    /** Whether this member itself works, regardless of the other members. */
    Health local();

    /** Whether the members' data is the same, as far as this member knows. */
    Health corruption();

    /**
     * Whether there is space for writes: the alarm NOSPACE is not active, and the disk is not full. Does not block, and is safe for use by any thread. A failure counts as
     * bad health.
     */
    CompletableFuture<Health> space();

    /** Whether this member is a voter. Clients should not use learners. */
    Health voter();
}
