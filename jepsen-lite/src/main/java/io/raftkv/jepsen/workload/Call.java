package io.raftkv.jepsen.workload;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftkv.client.internal.Departure;
import io.raftkv.client.internal.Verdict;
import io.raftkv.common.Internal;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/**
 * A call of an {@link Rpc} with one request and any number of responses. It can outlast the operation that began it.
 * Thread-safe.
 *
 * @param <A> the type of the responses
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class Call<A> {

    private record Wish<A>(Predicate<A> condition, CompletableFuture<A> response) {
        void offer(A candidate) {
            if (condition.test(candidate)) {
                response.complete(candidate);
            }
        }
    }

    private final ClientCall<?, A> call;
    private final List<A> responses = new CopyOnWriteArrayList<>();
    private final List<Wish<A>> wishes = new CopyOnWriteArrayList<>();

    /** Completes when the call ends, with the failure for all wishes that no response has met. */
    private final CompletableFuture<Throwable> end = new CompletableFuture<>();

    private volatile boolean isComplete;

    private Call(ClientCall<?, A> call) {
        this.call = call;
    }

    /**
     * Starts a call.
     *
     * @hidden
     */
    @Internal
    public static <Q, A> Call<A> begin(
            Rpc rpc, MethodDescriptor<Q, A> method, Q request, CallOptions options, Duration pause) {
        var departure = new Departure();
        ClientCall<Q, A> sent = rpc.channel().newCall(method, options.withStreamTracerFactory(departure));
        var call = new Call<>(sent);
        sent.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        call.responses.add(response);
                        call.wishes.forEach(wish -> wish.offer(response));
                        if (pause.isZero()) {
                            sent.request(1);
                        } else {
                            var _ = rpc.after(pause).thenRun(() -> sent.request(1));
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        call.isComplete = status.isOk();
                        call.end.complete(meaningOf(status, departure));
                    }
                },
                new Metadata());
        sent.request(1);
        sent.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            sent.halfClose();
        }
        return call;
    }

    private static Throwable meaningOf(Status status, Departure departure) {
        return status.isOk() || Verdict.of(status, departure) == Verdict.UNKNOWN
                ? new UnknownOutcomeException(status.getCode() + ": " + status.getDescription())
                : new NotDoneException((departure.isPossible() ? "" : "not sent: ") + status.getDescription());
    }

    /** The first response. Fails if the call ends without one. */
    public CompletableFuture<A> first() {
        return until(response -> true);
    }

    /**
     * All responses, when the server has ended the call without an error.
     *
     * @hidden
     */
    @Internal
    public CompletableFuture<List<A>> all() {
        return end.thenCompose(failure -> isComplete
                ? CompletableFuture.completedFuture(List.copyOf(responses))
                : CompletableFuture.failedFuture(failure));
    }

    /** A past or future response that meets a condition. Fails if the call ends without one. */
    public CompletableFuture<A> until(Predicate<A> condition) {
        var wish = new Wish<>(condition, new CompletableFuture<A>());
        wishes.add(wish);
        responses.forEach(wish::offer);
        var _ = end.thenAccept(failure -> {
            responses.forEach(wish::offer);
            wish.response.completeExceptionally(failure);
        });
        return wish.response;
    }

    /** Ends the call, and returns the responses so far. */
    public synchronized List<A> cancel() {
        if (!end.isDone()) {
            call.cancel("the client waits no longer", null);
        }
        return List.copyOf(responses);
    }
}
