package io.raftkv.server;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;

/** A call without a network, which records what the server does with it. */
public class FakeCall<Q, A> extends ServerCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    public boolean isCancelled;
    public int asked;
    public Status status;

    public FakeCall(MethodDescriptor<Q, A> method) {
        this.method = method;
    }

    /** Passes this call to a service. */
    @SuppressWarnings("unchecked")
    public final Listener<Q> start(BindableService service, Metadata headers) {
        var handler =
                service.bindService().getMethod(method.getFullMethodName()).getServerCallHandler();
        return ((ServerCallHandler<Q, A>) handler).startCall(this, headers);
    }

    @Override
    public void request(int count) {
        asked += count;
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {}

    @Override
    public void close(Status result, Metadata trailers) {
        status = result;
    }

    @Override
    public boolean isCancelled() {
        return isCancelled;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
