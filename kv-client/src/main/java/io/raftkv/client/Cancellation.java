package io.raftkv.client;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Passes the end of a caller's future on to the work behind it, which {@code thenApply} does not. A caller abandons a future by
 * completing it in any way, as with {@code cancel} or {@code orTimeout}.
 */
final class Cancellation {
    private Cancellation() {}

    /** Like {@code call.thenApply}, and cancels the call if the result is abandoned. */
    static <A, T> CompletableFuture<T> map(CompletableFuture<A> call, Function<A, T> convert) {
        return cancelling(call, call.thenApply(convert));
    }

    /** The same without a result. */
    static CompletableFuture<Void> withoutResult(CompletableFuture<?> call) {
        return cancelling(call, call.thenAccept(result -> {}));
    }

    /** Returns {@code result}, whose end now cancels the call. */
    private static <T> CompletableFuture<T> cancelling(CompletableFuture<?> call, CompletableFuture<T> result) {
        var _ = result.whenComplete((value, failure) -> call.cancel(false));
        return result;
    }

    /** For several calls in a row. Gives them a future for {@link #until}, which completes together with their result. */
    static <T> CompletableFuture<T> ofSteps(Function<CompletableFuture<?>, CompletableFuture<T>> steps) {
        var ended = new CompletableFuture<Boolean>();
        CompletableFuture<T> result = steps.apply(ended);
        var _ = result.whenComplete((value, failure) -> ended.complete(true));
        return result;
    }

    /** Returns the call, and cancels it when {@code ended} completes. */
    static <A> CompletableFuture<A> until(CompletableFuture<?> ended, CompletableFuture<A> call) {
        var _ = cancelling(call, ended);
        return call;
    }

    /** For a call that acquires something. It is not cancelled, because only its result says what to release if nobody takes it. */
    static <T> CompletableFuture<T> releasing(CompletableFuture<T> call, Consumer<T> release) {
        var result = new CompletableFuture<T>();
        var _ = call.whenComplete((value, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(value)) {
                release.accept(value);
            }
        });
        return result;
    }
}
