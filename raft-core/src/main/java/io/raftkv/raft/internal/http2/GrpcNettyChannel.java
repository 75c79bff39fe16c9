package io.raftkv.raft.internal.http2;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/** The {@link ClientChannel} of grpc-netty. It traces its own calls to learn whether they have left. */
final class GrpcNettyChannel extends ClientStreamTracer.Factory implements ClientChannel {

    private final ManagedChannel channel;
    private volatile boolean hasReachedServer;

    GrpcNettyChannel(ManagedChannel channel) {
        this.channel = channel;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method) {
        return channel.newCall(
                method,
                CallOptions.DEFAULT.withOnReadyThreshold(Http2.READY_BYTES).withStreamTracerFactory(this));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo stream, Metadata headers) {
        return new ClientStreamTracer() {
            @Override
            public void outboundHeaders() {
                hasReachedServer = true; // grpc-netty has waited for the server's settings
            }
        };
    }

    @Override
    public boolean isConnected() {
        return channel.getState(false) == ConnectivityState.READY;
    }

    @Override
    public boolean hasReachedServer() {
        return hasReachedServer;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
