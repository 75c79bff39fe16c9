package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.storage.StorageException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a node exactly once: when its owner closes it, or when one of its loops fails. Thread-safe. */
public final class Shutdown {

    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private final long self;
    private final Environment environment;
    private final Runnable closeParts;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final AtomicReference<@Nullable Throwable> failureCause = new AtomicReference<>();
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);

    public Shutdown(long self, Environment environment, Runnable closeParts) {
        this.self = self;
        this.environment = environment;
        this.closeParts = closeParts;
    }

    public boolean hasBegun() {
        return closing.get() || failureCause.get() != null;
    }

    public boolean hasFailed() {
        return failureCause.get() != null;
    }

    /** See {@link RaftNode#failure()}. */
    public CompletionStage<Void> failure() {
        return failure;
    }

    /** The error for requests that the node no longer answers. */
    public RaftException.Stopped reason() {
        Throwable cause = failureCause.get();
        return cause == null
                ? new RaftException.Stopped("the server stopped")
                : new RaftException.Stopped("the server stopped because it failed: " + cause, cause);
    }

    /**
     * Called by the loop that failed, which has stopped already. A separate loop stops the others, because stopping
     * waits for them.
     */
    public void fail(Throwable cause) {
        if (!failureCause.compareAndSet(null, cause)) {
            return;
        }
        try {
            LOG.error(
                    "node failed and no longer answers requests; fix the cause, then restart this server. server={} cause={}",
                    Long.toHexString(self),
                    cause.getMessage() == null ? cause.toString() : cause.getMessage(),
                    // The message of such an exception is meant for operators and says everything.
                    cause instanceof StorageException && cause.getCause() == null ? null : cause);
            new Stop(cause).loop.start();
        } catch (RuntimeException | Error noMeansToStop) {
            // There is no memory for a thread, for instance. The owner must close the node.
            failure.completeExceptionally(cause);
        }
    }

    /** Closes the node after a failure. Runs on its own loop, which then ends. */
    private final class Stop implements LoopBody {

        private final Throwable cause;
        private final Loop loop;

        Stop(Throwable cause) {
            this.cause = cause;
            this.loop = environment.newLoop("raft-stop", this);
        }

        @Override
        public long run(long now) {
            try {
                close();
                loop.close();
            } finally {
                failure.completeExceptionally(cause);
            }
            return WHEN_WOKEN;
        }
    }

    /** Closes the parts, or waits for the thread that is closing them to call {@link #markClosed}. */
    public void close() {
        Uninterrupted.run(closing.getAndSet(true) ? this::awaitClosed : closeParts::run);
    }

    public void markClosed() {
        closed.countDown();
    }

    private void awaitClosed() {
        try {
            closed.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
