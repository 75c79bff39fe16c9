package io.raftkv.raft.internal.node.request;

import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.node.RequestObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** The future of a request. It carries the request's observer and term, so the queues need not store them separately. */
public final class ObservedAnswer<T> extends CompletableFuture<T> {

    private final RequestObserver observer;
    private final Runnable onFailure;
    private final long expectedTerm;

    /** @param expectedTerm the term in which this node must lead to accept the proposal; 0 for any leader */
    public ObservedAnswer(RequestObserver observer, Runnable onFailure, long expectedTerm) {
        this.expectedTerm = expectedTerm;
        this.observer = observer;
        this.onFailure = onFailure;
    }

    /** The observer of the request with this future. */
    static RequestObserver observerOf(CompletableFuture<?> answer) {
        return answer instanceof ObservedAnswer<?> observed ? observed.observer : RequestObserver.NONE;
    }

    static long expectedTermOf(CompletableFuture<?> answer) {
        return answer instanceof ObservedAnswer<?> observed ? observed.expectedTerm : 0;
    }

    /** A future with the same outcome, which {@code executor} completes unless it rejects the task. */
    public static <T> CompletableFuture<T> completedOn(Executor executor, CompletableFuture<T> answer) {
        var passedOn = new CompletableFuture<T>();
        var _ = answer.whenComplete((result, failure) -> {
            Runnable completion =
                    failure == null ? () -> passedOn.complete(result) : () -> passedOn.completeExceptionally(failure);
            try {
                executor.execute(completion);
            } catch (RuntimeException rejected) {
                completion.run();
            }
        });
        return passedOn;
    }

    /** One thread completes many futures in a row, and the actions of one must not interrupt those of the next. */
    @Override
    public boolean complete(T result) {
        return Uninterrupted.call(() -> super.complete(result));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        if (!isDone()) {
            onFailure.run();
        }
        return Uninterrupted.call(() -> super.completeExceptionally(failure));
    }
}
