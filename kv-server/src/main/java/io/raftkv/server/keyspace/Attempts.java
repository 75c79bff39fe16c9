package io.raftkv.server.keyspace;

import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets a loop make one request at a time, with a pause after one that has failed. Used only by that loop. */
final class Attempts {

    private static final Logger LOG = LoggerFactory.getLogger(Attempts.class);

    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    private final Runnable wake;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private long retryAt;

    /** Calls {@code wake} when a request has ended. */
    Attempts(Runnable wake) {
        this.wake = wake;
    }

    boolean mayBegin(long now) {
        return last.isDone() && (!last.isCompletedExceptionally() || now >= retryAt);
    }

    void begin(CompletableFuture<?> request, long now) {
        last = request;
        retryAt = now + PAUSE_NANOS;
        var _ = request.whenComplete((result, failure) -> {
            if (failure != null) {
                LOG.debug(
                        "a step for a keyspace failed cause={}",
                        RaftNode.causeOf(failure).toString());
            }
            wake.run();
        });
    }

    /** When the current pause ends, in nanoseconds. */
    long deadline(long now) {
        return last.isCompletedExceptionally() && now < retryAt ? retryAt : LoopBody.WHEN_WOKEN;
    }
}
