package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Effects;
import java.util.List;
import java.util.function.Consumer;

/**
 * How the {@link LogWriter}'s writes become durable: by an fsync of the node's own log ({@link DirectFsync}), or in the journal that the
 * groups of a host share ({@link JournalFsync}). Only the latter needs the methods that have a default.
 */
interface LogFsync {

    /** Writes, without waiting for the disk. */
    void write(List<Effects.Write> writes);

    /**
     * Makes everything that was written durable, and then runs {@code acknowledge}, possibly later and on another thread.
     *
     * @param jobs how many calls of {@link #write} this covers
     * @param begin when the first of them began
     */
    void fsync(int jobs, long begin, Runnable acknowledge);

    /** The total time of this node's own fsyncs, including the current one. Any thread may call it. */
    long fsyncNanos();

    /**
     * Must be called once, before the node starts.
     *
     * @param wakeNode makes the consensus loop run
     * @param syncStorage makes the log writer fsync the storage, and then run the argument
     */
    default void start(Runnable wakeNode, Consumer<Runnable> syncStorage) {}

    /**
     * Called when all loops that write have stopped. Afterwards, the node's own storage holds all durable entries, without the
     * journal.
     */
    default void close() {}
}
