package io.raftkv.raft.service;

import io.raftkv.raft.internal.node.status.Fence;
import io.raftkv.raft.node.RaftListener;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** The leadership of a real server. */
record ServerLeadership(RaftServer server, Fence fence) implements Leadership {
    /** A job that catches every exception would otherwise spin. */
    private static final Duration PAUSE_BEFORE_REFUSAL = Duration.ofMillis(100);

    static RaftListener listener(RaftServer server, Job job) {
        return RaftListener.whileLeader(term -> job.run(new ServerLeadership(server, Fence.current())));
    }

    @Override
    public long fencingToken() {
        return fence.term();
    }

    @Override
    public ByteBuffer propose(ByteBuffer command) throws InterruptedException {
        return await(() -> server.propose(command));
    }

    @Override
    public ByteBuffer query(ByteBuffer question) throws InterruptedException {
        return await(() -> server.query(question));
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
        requireLeading();
        Thread.sleep(time);
    }

    private ByteBuffer await(Supplier<CompletableFuture<ByteBuffer>> request) throws InterruptedException {
        requireLeading();
        try {
            return fence.call(request).get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        }
    }

    /** The job may have swallowed its interrupt, and its other threads get none. */
    private void requireLeading() throws InterruptedException {
        if (fence.isOver()) {
            Thread.sleep(PAUSE_BEFORE_REFUSAL);
            throw new InterruptedException("this server no longer leads in term " + fence.term());
        }
    }
}
