package io.raftkv.raft.node;

/** Runs a {@link LoopBody}, in its own thread in production, or as a series of events in the simulator. */
public interface Loop extends AutoCloseable {

    /** Starts to run the body. Must be called once. */
    void start();

    /** Makes the body run once more, soon. Cheap if it is about to run anyway. Any thread may call it at any time. */
    void wake();

    /**
     * Like {@link #wake}, but if the body is not running, the calling thread may run it itself, which avoids waking
     * another thread. The caller must not hold a lock that the body may need, and must be able to wait until the body
     * has run.
     */
    default void takeTurn() {
        wake();
    }

    /**
     * Like {@link #takeTurn}, but the calling thread runs the body only after its current work, so that one turn serves
     * all requests that this thread delivers. This works for threads that accept tasks, such as Netty's event loops; for others it
     * is {@link #wake}.
     */
    default void takeTurnAfterwards() {
        wake();
    }

    /**
     * Waits until the body has finished its current run, if any, and never runs it again. Does not wait if the body
     * itself makes this call.
     */
    @Override
    void close();
}
