package io.raftkv.raft.node;

import java.util.random.RandomGenerator;

/**
 * Time, threads and randomness: the part of an {@link Environment} without disk and network. A service beside a node that
 * uses nothing else runs in the simulator as it runs in production.
 */
public interface Scheduler {

    /** Monotonic time in nanoseconds from an arbitrary origin. Any thread may call it. */
    long nanoTime();

    /** A source of random numbers, not fit for secrets; used by one thread. */
    RandomGenerator random();

    /**
     * A loop that calls {@code body} soon after it starts, and again whenever it is woken or the requested time has come;
     * never concurrently.
     *
     * @param name what the loop does, for thread names and messages
     */
    Loop newLoop(String name, LoopBody body);
}
