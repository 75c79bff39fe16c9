package io.raftkv.raft.node;

/** One turn of a loop: does all queued work as one batch, and returns when to run again. */
@FunctionalInterface
public interface LoopBody {

    /** Run again only when woken. */
    long WHEN_WOKEN = Long.MAX_VALUE;

    /**
     * Does all queued work. Must not throw; see {@code FailStop} for bodies that can fail.
     *
     * @param now monotonic time in nanoseconds
     * @return the time at which to run again even if the loop is not woken, or {@link #WHEN_WOKEN}
     */
    long run(long now);
}
