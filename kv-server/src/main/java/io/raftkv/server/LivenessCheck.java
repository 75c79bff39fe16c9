package io.raftkv.server;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Whether a server still processes requests, even if it can only refuse them. A lost majority or a full disk does not
 * matter, because a restart would not fix either.
 */
final class LivenessCheck {

    /** This timeout is longer than any request waits for a leader. */
    private static final long TIMEOUT_NANOS = Duration.ofMinutes(3).toNanos();

    private final Supplier<CompletableFuture<?>> request;
    private final LongSupplier clock;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private long sentAt;

    /**
     * The check of one server.
     *
     * @param request sends a request; the future completes when the server has answered or refused it
     * @param clock monotonic nanoseconds
     */
    LivenessCheck(Supplier<CompletableFuture<?>> request, LongSupplier clock) {
        this.request = request;
        this.clock = clock;
    }

    /** False if the server has not answered the last request for a long time. Otherwise, may send the next one. */
    synchronized boolean beats() {
        if (last.isDone()) {
            sentAt = clock.getAsLong();
            last = request.get();
        }
        return clock.getAsLong() - sentAt < TIMEOUT_NANOS;
    }
}
