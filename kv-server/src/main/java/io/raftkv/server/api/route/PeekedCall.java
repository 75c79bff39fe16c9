package io.raftkv.server.api.route;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ServerCall;
import io.raftkv.server.api.admission.HeldCall;
import org.jspecify.annotations.Nullable;

/** A call with a single request, whose handler is chosen when that request has arrived. */
final class PeekedCall<Q> extends ServerCall.Listener<Q> {
    /** Starts the call. */
    interface Choice<Q, A> {
        /** The {@code request} is null if the client has sent none. */
        ServerCall.Listener<Q> start(ServerCall<Q, A> call, @Nullable Q request);
    }

    /** As gRPC does, so that the service can refuse a second request. */
    private static final int REQUESTS = 2;

    private final HeldCall<Q> held;
    private @Nullable Q request;
    private boolean hasBegun;

    private <A> PeekedCall(ServerCall<Q, A> call, Choice<Q, A> choice) {
        var peeked = new SimpleForwardingServerCall<>(call) {
            @Override
            public void request(int alreadyRequested) {}
        };
        this.held = new HeldCall<>(call, () -> choice.start(peeked, request));
    }

    static <Q, A> ServerCall.Listener<Q> start(ServerCall<Q, A> call, Choice<Q, A> choice) {
        call.request(REQUESTS);
        return new PeekedCall<>(call, choice);
    }

    private void begin() {
        if (!hasBegun) {
            hasBegun = true;
            held.begin();
        }
    }

    @Override
    public void onMessage(Q message) {
        request = message;
        begin();
        held.onMessage(message);
    }

    @Override
    public void onHalfClose() {
        begin();
        held.onHalfClose();
    }

    @Override
    public void onCancel() {
        held.onCancel();
    }

    @Override
    public void onComplete() {
        held.onComplete();
    }

    @Override
    public void onReady() {
        held.onReady();
    }
}
