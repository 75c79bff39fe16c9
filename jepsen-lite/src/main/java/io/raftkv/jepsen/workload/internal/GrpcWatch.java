package io.raftkv.jepsen.workload.internal;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Watching;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A stream of watches of limited duration at one server. While the client pauses, the server must keep its events. */
final class GrpcWatch implements ClientResponseObserver<WatchRequest, WatchResponse> {

    private final Rpc rpc;
    private final Watching watching;
    private final List<WatchResponse> read = new ArrayList<>();
    private final CompletableFuture<List<WatchResponse>> outcome = new CompletableFuture<>();

    /** Set by gRPC before it calls any other method. */
    private @Nullable ClientCallStreamObserver<WatchRequest> requests;

    private GrpcWatch(Rpc rpc, Watching watching) {
        this.rpc = rpc;
        this.watching = watching;
    }

    /** Starts a watch. Completes with the responses that the client has read. */
    static CompletableFuture<List<WatchResponse>> begin(Rpc rpc, Watching watching) {
        var watch = new GrpcWatch(rpc, watching);
        WatchGrpc.newStub(rpc.channel()).watch(watch);
        watching.atStart().forEach(watch::send);
        watch.after(watching.time().dividedBy(2), () -> watching.atHalfTime().forEach(watch::send));
        watch.after(watching.time(), watch::end);
        return watch.outcome;
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
        stream.disableAutoRequestWithInitial(watching.pause().isPositive() ? 1 : Integer.MAX_VALUE);
        requests = stream;
    }

    private ClientCallStreamObserver<WatchRequest> requests() {
        return Objects.requireNonNull(requests);
    }

    private synchronized void send(WatchRequest request) {
        if (!outcome.isDone()) {
            requests().onNext(request);
        }
    }

    @Override
    public void onNext(WatchResponse response) {
        synchronized (this) {
            if (outcome.isDone()) {
                return;
            }
            read.add(response);
        }
        if (watching.endsWith(response)) {
            end();
        } else if (watching.pause().isPositive()) {
            // Otherwise the confirmation and the reports of progress would use up the time of a slow watch.
            after(
                    response.getEventsCount() > 0 ? watching.pause() : Duration.ZERO,
                    () -> requests().request(1));
        }
    }

    private synchronized void end() {
        if (outcome.complete(List.copyOf(read))) {
            requests().cancel("the duration of the watch is over", null);
        }
    }

    /** Reports the watch as not done, which is correct because a watch changes nothing. */
    @Override
    public synchronized void onError(Throwable failure) {
        outcome.completeExceptionally(new NotDoneException("the watch ended: " + failure.getMessage()));
    }

    @Override
    public void onCompleted() {
        end();
    }

    private void after(Duration time, Runnable action) {
        var _ = rpc.after(time).thenRun(action);
    }
}
