package io.raftkv.raft.node;

import io.raftkv.raft.internal.node.status.LeaderJob;

/**
 * Receives the events of a node; see {@link RaftNode#addListener}. Each listener has its own loop, so its methods are
 * called one at a time and in the order of the events. They may block and may close the node, which delays only this
 * listener. With {@link SystemEnvironment#withSharedThreads}, they are called on virtual threads. Then a listener can
 * delay others if it computes for long.
 * An exception is logged, and later events are still delivered.
 */
public interface RaftListener {
    /** Work that only the leader does. */
    @FunctionalInterface
    interface Job {
        /**
         * Works until its thread is interrupted, or it has finished.
         *
         * @param fencingToken see {@link RaftListener#becameLeader}
         */
        void run(long fencingToken) throws InterruptedException;
    }

    /** A job that may throw checked exceptions. A lambda that is passed to {@code whileLeader} has this type. */
    @FunctionalInterface
    interface ThrowingJob extends Job {

        /** Like {@link Job#run}. */
        void runOrThrow(long fencingToken) throws Exception;

        @Override
        @SuppressWarnings("FunctionalInterfaceMethodChanged") // it only wraps what a Job cannot throw
        default void run(long fencingToken) throws InterruptedException {
            try {
                runOrThrow(fencingToken);
            } catch (InterruptedException | RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException("the job failed: " + e, e);
            }
        }
    }

    /**
     * A listener for one node, which starts a job on a new thread whenever the node has become leader, and interrupts it
     * when the node no longer leads. The next run waits for the end of the last one. If the job throws, that is logged,
     * and it starts again after a pause, which doubles from 0.1 s to 10 s within a term.
     *
     * <p>What the job's thread proposes at this node, also through a session or a server, enters the log in the job's term or never;
     * later it fails with {@link RaftException.Deposed}. That includes actions that depend on the futures of its requests, but not
     * work that it hands to other threads, as with {@code thenComposeAsync}.
     */
    @SuppressWarnings({"overloads", "FunctionalInterfaceClash"
    }) // the subtype is more specific, so no call is ambiguous
    static RaftListener whileLeader(ThrowingJob job) {
        return new LeaderJob(job);
    }

    /** Like {@link #whileLeader(ThrowingJob)}. */
    @SuppressWarnings({"overloads", "FunctionalInterfaceClash"})
    static RaftListener whileLeader(Job job) {
        return new LeaderJob(job::run);
    }

    /**
     * The role, the term, the leader or the members have changed. Also called first, when the node {@linkplain
     * RaftNode#participation takes part}. A value that lasts for less than one turn of the node may be missed.
     */
    default void statusChanged(RaftStatus status) {}

    /**
     * This node leads, and its state machine has applied every command of earlier leaders (P 8). What this method proposes
     * at this node counts only in this term, as for {@linkplain #whileLeader(ThrowingJob) a job}.
     *
     * <p>Another node may lead already, for example if this process was suspended. So pass the token with each request to
     * another system, and let that system refuse a token that is smaller than one that it has seen.
     *
     * @param fencingToken the term, which no other leader of this cluster has, and which is greater for each later one, also
     *     after a restore or a recovery
     */
    default void becameLeader(long fencingToken) {}

    /** This node no longer leads, or has been closed. Called once after each {@link #becameLeader}. */
    default void stoppedLeading() {}

    /**
     * This node was removed from the cluster, and its requests now fail with {@link RaftException.Removed}. Close it. A
     * node that was down or cut off learns this when it reaches a member that has applied the removal since its own
     * start.
     */
    default void removed() {}
}
