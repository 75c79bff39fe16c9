package io.raftkv.interleaving;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;

/** The transport's side of a call. It fails if it is used after it was closed. */
public final class RecordedCall<Q, A> extends ServerCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private Status status;

    public RecordedCall(MethodDescriptor<Q, A> method) {
        this.method = method;
    }

    /** Null while the call is open. */
    public Status status() {
        return status;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {
        assertThat(status).as("the status before the headers").isNull();
    }

    @Override
    public void sendMessage(A message) {
        assertThat(status).as("the status before a message").isNull();
    }

    @Override
    public synchronized void close(Status outcome, Metadata trailers) {
        assertThat(status).as("an earlier status").isNull();
        status = outcome;
    }

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
