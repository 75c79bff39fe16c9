package io.raftkv.raft.node;

import java.util.concurrent.CompletableFuture;

/** The future of a request. It carries the request's observer, so the queues need no place for one. */
final class ObservedAnswer<T> extends CompletableFuture<T> {

    private final RequestObserver observer;
    private final Runnable onFailure;

    ObservedAnswer(RequestObserver observer, Runnable onFailure) {
        this.observer = observer;
        this.onFailure = onFailure;
    }

    /** The observer of the request with this future. */
    static RequestObserver observerOf(CompletableFuture<?> answer) {
        return answer instanceof ObservedAnswer<?> observed ? observed.observer : RequestObserver.NONE;
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        if (!isDone()) {
            onFailure.run();
        }
        return super.completeExceptionally(failure);
    }
}
