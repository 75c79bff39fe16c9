package io.raftkv.common;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets large proposals wait for earlier ones. A leader refuses every proposal while too much is uncommitted, so a client
 * that sends many large ones would otherwise make the writes of all others fail. Proposals of medium size have their own
 * line, so that they do not wait for a bulk load. Thread-safe.
 */
public final class ProposalWindow {

    /** Smaller proposals never wait. A server limits their number. */
    static final int MEDIUM_BYTES = 2 << 10;

    static final int LARGE_BYTES = 64 << 10;

    private record Waiter(int bytes, CompletableFuture<Void> turn) {}

    private final Line medium;
    private final Line large;
    private final Executor executor;
    private final Function<Throwable, @Nullable Throwable> refusal;

    /**
     * A window without proposals.
     *
     * @param maxBytes a single proposal may be larger. Those of medium size get a quarter more
     * @param executor makes the proposals that are not small
     * @param refusal turns the failure of a proposal into that of all behind it, which were never made; null if they go on
     */
    public ProposalWindow(long maxBytes, Executor executor, Function<Throwable, @Nullable Throwable> refusal) {
        this.executor = executor;
        this.refusal = refusal;
        this.medium = new Line(maxBytes / 4);
        this.large = new Line(maxBytes);
    }

    /** Makes a proposal of this size when it is its turn. */
    public <T> CompletableFuture<T> propose(int bytes, Supplier<CompletableFuture<T>> proposal) {
        return bytes < MEDIUM_BYTES ? proposal.get() : (bytes < LARGE_BYTES ? medium : large).propose(bytes, proposal);
    }

    private final class Line {
        private final long maxBytes;
        private final Queue<Waiter> waiting = new ArrayDeque<>();
        private long bytesInFlight;

        Line(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        <T> CompletableFuture<T> propose(int bytes, Supplier<CompletableFuture<T>> proposal) {
            var turn = new CompletableFuture<Void>();
            var outcome = turn.thenComposeAsync(now -> make(bytes, proposal), executor);
            synchronized (this) {
                waiting.add(new Waiter(bytes, turn));
            }
            admit();
            return outcome;
        }

        private <T> CompletableFuture<T> make(int bytes, Supplier<CompletableFuture<T>> proposal) {
            CompletableFuture<T> made;
            try {
                made = proposal.get();
            } catch (RuntimeException invalid) {
                made = CompletableFuture.failedFuture(invalid);
            }
            return made.whenComplete((result, failure) -> finish(bytes, failure));
        }

        private void finish(int bytes, @Nullable Throwable failure) {
            var reason = failure == null ? null : refusal.apply(failure);
            List<Waiter> refused = List.of();
            synchronized (this) {
                bytesInFlight -= bytes;
                if (reason != null) {
                    refused = List.copyOf(waiting);
                    waiting.clear();
                }
            }
            if (reason == null) {
                admit();
            } else {
                refused.forEach(waiter -> waiter.turn().completeExceptionally(reason));
            }
        }

        private void admit() {
            for (var next = takeNext(); next != null; next = takeNext()) {
                next.turn().complete(null);
            }
        }

        private synchronized @Nullable Waiter takeNext() {
            var next = waiting.peek();
            if (next == null || (bytesInFlight > 0 && bytesInFlight + next.bytes() > maxBytes)) {
                return null;
            }
            bytesInFlight += next.bytes();
            return waiting.remove();
        }
    }
}
