package io.raftkv.server.api.admission;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call that is passed to its service later. gRPC reads no request that nobody has asked for, so only a few events,
 * such as a cancellation, can occur in the meantime. The service receives them when the call begins. Thread-safe.
 */
public final class HeldCall<Q> extends ServerCall.Listener<Q> {
    private final ServerCall<Q, ?> call;
    private final Supplier<ServerCall.Listener<Q>> beginning;
    private final List<Consumer<ServerCall.Listener<Q>>> missed = new ArrayList<>();
    private ServerCall.@Nullable Listener<Q> service;
    private boolean isCancelled;

    /** The gRPC context of the interceptor, saved because the thread that later begins the call does not have it. */
    private final Context context = Context.current();

    /** Holds a call until {@code beginning} passes it to its service. */
    public HeldCall(ServerCall<Q, ?> call, Supplier<ServerCall.Listener<Q>> beginning) {
        this.call = call;
        this.beginning = beginning;
    }

    /**
     * Passes the call to its service, unless the client has cancelled it. If the service fails immediately, the call
     * ends with its status.
     */
    public synchronized void begin() {
        if (isCancelled) {
            return;
        }
        var previous = context.attach();
        try {
            var begun = beginning.get();
            service = begun;
            missed.forEach(event -> event.accept(begun));
            missed.clear();
        } catch (RuntimeException fault) {
            refuse(Status.fromThrowable(fault));
        } finally {
            context.detach(previous);
        }
    }

    /** Ends the call without passing it to its service. */
    public synchronized void refuse(Status status) {
        if (!isCancelled) {
            call.close(status, new Metadata());
        }
    }

    private synchronized void pass(Consumer<ServerCall.Listener<Q>> event) {
        if (service == null) {
            missed.add(event);
        } else {
            event.accept(service);
        }
    }

    @Override
    public void onMessage(Q message) {
        pass(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        pass(ServerCall.Listener::onHalfClose);
    }

    @Override
    public synchronized void onCancel() {
        isCancelled = true;
        pass(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        pass(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        pass(ServerCall.Listener::onReady);
    }
}
