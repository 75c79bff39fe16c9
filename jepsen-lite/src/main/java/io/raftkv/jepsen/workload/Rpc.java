package io.raftkv.jepsen.workload;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.raftkv.common.Internal;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.jepsen.workload.internal.UnknownOutcomeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The whole gRPC API of one server. Each request is sent once. It fails with {@link NotDoneException} if it certainly
 * had no effect, and otherwise with {@link UnknownOutcomeException}.
 *
 * @param channel to the server, without retries
 * @param timer completes after a time, which is virtual in the simulation
 * @param timeout how long {@link #ask} waits for a real server
 * @param isRaftKv whether the server is this project's, which promises more than etcd
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record Rpc(
        Channel channel, Function<Duration, CompletableFuture<Void>> timer, Duration timeout, boolean isRaftKv) {

    /** Performs an operation at a store, or fails with {@link NotDoneException} if the store has no gRPC API. */
    static <T> CompletableFuture<T> at(Store store, Function<Rpc, CompletableFuture<T>> operation) {
        return store.rpc()
                .map(operation)
                .orElseGet(() -> CompletableFuture.failedFuture(new NotDoneException("this store has no gRPC API")));
    }

    /** The same server, with an interceptor for all calls. */
    public Rpc through(ClientInterceptor interceptor) {
        return new Rpc(ClientInterceptors.intercept(channel, interceptor), timer, timeout, isRaftKv);
    }

    /** The same server, with a header in all calls. */
    public Rpc with(String header, String value) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        return through(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Sends a request, and completes with the first response. A stream is then cancelled. */
    public <Q, A> CompletableFuture<A> ask(MethodDescriptor<Q, A> method, Q request) {
        var call = Call.begin(this, method, request, untilTimeout(), Duration.ZERO);
        return method.getType().serverSendsOneMessage()
                ? call.first()
                : call.first().whenComplete((response, failure) -> call.cancel());
    }

    /**
     * The options of a call that ends at the timeout.
     *
     * @hidden
     */
    @Internal
    public CallOptions untilTimeout() {
        return CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Begins a call that lasts until the server ends it or the caller cancels it. */
    public <Q, A> Call<A> open(MethodDescriptor<Q, A> method, Q request) {
        return open(method, request, Duration.ZERO);
    }

    /** Begins such a call for a slow client, which pauses after each response. */
    public <Q, A> Call<A> open(MethodDescriptor<Q, A> method, Q request, Duration pause) {
        return Call.begin(this, method, request, CallOptions.DEFAULT, pause);
    }

    /** Completes after a time. */
    public CompletableFuture<Void> after(Duration time) {
        return timer.apply(time);
    }

    /** Waits for an event, but not longer than {@code time}. Completes with whether it has happened without a failure. */
    public CompletableFuture<Boolean> within(Duration time, CompletableFuture<?> event) {
        return event.handle((value, failure) -> failure == null)
                .applyToEither(after(time).thenApply(over -> false), Function.identity());
    }
}
