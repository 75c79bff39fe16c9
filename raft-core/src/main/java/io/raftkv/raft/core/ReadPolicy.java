package io.raftkv.raft.core;

/** How a leader makes sure that it still leads before it serves a read (D 6.4). */
public sealed interface ReadPolicy {

    /**
     * Asks a majority, in one round for all waiting reads (D 6.4), unless the leader and the follower that reads already
     * form a majority. Does not rely on clocks.
     */
    record ReadIndex() implements ReadPolicy {}

    /**
     * Serves reads at once while no other leader can have been elected since a majority confirmed this one (D 6.4.1).
     * This saves the round but relies on clocks: a read may be stale if any server's clock deviates from real time by
     * more than stated here. Without a valid lease the leader asks a majority.
     *
     * <p>All servers must have this policy, or a restarted follower would not protect a leader that it has forgotten.
     * They need the same election timeout, because the leader computes its lease from its own. Replacing a dead
     * leader then always takes that timeout, because {@link Input.LeaderUnreachable} must not cut the lease short.
     *
     * @param maxClockDrift the largest deviation of any server's monotonic clock from real time, as a share from 0 to
     *     0.5: 0.01 is 1 %. The clock of a suspended server counts as standing still
     */
    record Lease(double maxClockDrift) implements ReadPolicy {

        /**
         * Checks the bound.
         *
         * @throws IllegalArgumentException if it is out of range
         */
        public Lease {
            if (!(maxClockDrift >= 0 && maxClockDrift <= 0.5)) {
                throw new IllegalArgumentException(
                        "maxClockDrift is " + maxClockDrift + ", but must be between 0 and 0.5");
            }
        }
    }
}
