package io.raftkv.client;

import io.grpc.MethodDescriptor;
import io.raftkv.client.internal.ClientEnvironment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Starts the calls of one {@link KvClient}: at any server, at a given one, or in its session. Thread-safe. */
final class RequestSender {

    private final Connections connections;
    private final Duration requestTimeout;
    private final @Nullable Session session;

    RequestSender(Connections connections, Duration requestTimeout, boolean hasSession) {
        this.connections = connections;
        this.requestTimeout = requestTimeout;
        this.session = hasSession ? new Session(connections, requestTimeout) : null;
    }

    Duration requestTimeout() {
        return requestTimeout;
    }

    boolean isClosed() {
        return connections.isClosed();
    }

    ClientEnvironment environment() {
        return connections.environment();
    }

    <Q, A> CompletableFuture<A> send(MethodDescriptor<Q, A> method, Q request, RequestKind kind) {
        return send(method, request, kind, requestTimeout);
    }

    <Q, A> CompletableFuture<A> send(MethodDescriptor<Q, A> method, Q request, RequestKind kind, Duration timeout) {
        return UnaryCall.start(connections, method, request, kind, timeout);
    }

    /** Sends a request once, to one server. */
    <Q, A> CompletableFuture<A> ask(Endpoint endpoint, MethodDescriptor<Q, A> method, Q request) {
        return ask(endpoint, method, request, RequestKind.PROBE);
    }

    <Q, A> CompletableFuture<A> ask(Endpoint endpoint, MethodDescriptor<Q, A> method, Q request, RequestKind kind) {
        return UnaryCall.start(connections.only(endpoint), method, request, kind, requestTimeout);
    }

    <Q, A> CompletableFuture<A> write(MethodDescriptor<Q, A> method, Q request, Op op) {
        return session != null && canBeAnsweredAgain(op)
                ? session.write(method, request)
                : send(method, request, RequestKind.of(op));
    }

    /**
     * Whether a session can repeat this operation. The cluster records the outcomes of a session's writes, but not the
     * data that they have read.
     */
    private static boolean canBeAnsweredAgain(Op op) {
        return switch (op) {
            case Get get -> false;
            case Put put -> put.previous() != Previous.RETURNED;
            case Delete delete -> delete.previous() != Previous.RETURNED;
            case Txn txn ->
                !txn.isReadOnly()
                        && Stream.concat(txn.success().stream(), txn.failure().stream())
                                .allMatch(inner -> inner instanceof Put put && canBeAnsweredAgain(put));
        };
    }
}
