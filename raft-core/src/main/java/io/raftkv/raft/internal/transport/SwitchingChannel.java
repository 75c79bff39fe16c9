package io.raftkv.raft.internal.transport;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A channel to a peer that may begin or cease to use TLS. Each call takes the protocol that works at that time. */
final class SwitchingChannel extends ManagedChannel {
    private final ManagedChannel plain;
    private final ManagedChannel secured;
    private final BooleanSupplier usesTls;

    SwitchingChannel(ManagedChannel plain, ManagedChannel secured, BooleanSupplier usesTls) {
        this.plain = plain;
        this.secured = secured;
        this.usesTls = usesTls;
    }

    private ManagedChannel current() {
        boolean isSecured = usesTls.getAsBoolean();
        var other = isSecured ? plain : secured;
        if (other.getState(/* requestConnection= */ false) == ConnectivityState.TRANSIENT_FAILURE) {
            other.enterIdle(); // or it would keep trying
        }
        return isSecured ? secured : plain;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        return current().newCall(method, options);
    }

    @Override
    public String authority() {
        return plain.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return current().getState(requestConnection);
    }

    @Override
    public void resetConnectBackoff() {
        current().resetConnectBackoff();
    }

    @Override
    public ManagedChannel shutdown() {
        plain.shutdown();
        secured.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        plain.shutdownNow();
        secured.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return secured.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return plain.isTerminated() && secured.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return plain.awaitTermination(timeout, unit) && secured.awaitTermination(timeout, unit);
    }
}
