package io.raftkv.client;

import io.grpc.Attributes;
import io.grpc.CallCredentials;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.CompositeCallCredentials;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.client.proto.raftkv.KeyspacesGrpc;
import io.raftkv.client.proto.raftkv.WhichKeyspaceRequest;
import io.raftkv.client.proto.raftkv.WhichKeyspaceResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Addresses the calls of one channel to a keyspace, and keeps them from reaching any other.
 *
 * <p>etcd and earlier releases ignore the header with the name, and would execute a write on the wrong data. So no call
 * is sent on a connection before its server has said which keyspace it serves. A channel reconnects without telling
 * anyone, perhaps to another server. Call credentials are the one place where gRPC shows the connection that a call is
 * about to use, and lets the call wait.
 */
final class KeyspaceCheck implements ClientInterceptor {
    static final Metadata.Key<String> HEADER = Metadata.Key.of("raftkv-keyspace", Metadata.ASCII_STRING_MARSHALLER);

    /** A server without keyspaces has just this one. */
    private static final String FIRST = "default";

    private final String name;
    private final Duration timeout;
    private @Nullable Question last;

    KeyspaceCheck(String name, Duration timeout) {
        this.name = name;
        this.timeout = timeout;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel channel) {
        // These calls name the keyspace to save. A server without keyspaces does not have them.
        if (name.equals(FIRST) && BackupGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            return channel.newCall(method, options);
        }
        CallCredentials next = options.getCredentials();
        CallCredentials gates =
                next == null ? new Gate(channel) : new CompositeCallCredentials(new Gate(channel), next);
        return new SimpleForwardingClientCall<>(channel.newCall(method, options.withCallCredentials(gates))) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new Echo<>(listener, this), headers);
            }
        };
    }

    private Metadata header() {
        var headers = new Metadata();
        headers.put(HEADER, name);
        return headers;
    }

    /** Lets a call pass when its connection has been checked. */
    private final class Gate extends CallCredentials {
        private final Channel channel;

        Gate(Channel channel) {
            this.channel = channel;
        }

        @Override
        public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
            var _ = verdictOn(call.getTransportAttrs(), channel, executor).thenAccept(verdict -> {
                if (verdict.isOk()) {
                    applier.apply(header());
                } else { // gRPC would replace some codes, so Echo unwraps the verdict
                    applier.fail(Status.UNAVAILABLE.withCause(new Unchecked(verdict)));
                }
            });
        }
    }

    private synchronized CompletableFuture<Status> verdictOn(
            Attributes connection, Channel channel, Executor executor) {
        Question question = last;
        if (question == null
                || !question.isAbout(connection)
                || !question.verdict.getNow(Status.OK).isOk()) {
            var next = new Question(connection);
            executor.execute(() -> next.ask(channel));
            question = next;
            last = next;
        }
        return question.verdict;
    }

    /** Asks the server at the other end of one connection which keyspace it serves. */
    private final class Question extends CallCredentials implements StreamObserver<WhichKeyspaceResponse> {
        private final Attributes connection;
        private final CompletableFuture<Status> verdict = new CompletableFuture<>();

        Question(Attributes connection) {
            this.connection = connection;
        }

        @SuppressWarnings("ReferenceEquality") // a later connection may have the same addresses
        boolean isAbout(Attributes other) {
            return connection == other;
        }

        void ask(Channel channel) {
            KeyspacesGrpc.newStub(channel)
                    .withCallCredentials(this)
                    .withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .which(WhichKeyspaceRequest.getDefaultInstance(), this);
        }

        @Override
        public void applyRequestMetadata(RequestInfo call, Executor executor, MetadataApplier applier) {
            if (isAbout(call.getTransportAttrs())) {
                applier.apply(header());
            } else {
                applier.fail(Status.UNAVAILABLE.withDescription("the connection was lost"));
            }
        }

        @Override
        public void onNext(WhichKeyspaceResponse answer) {
            verdict.complete(
                    answer.getName().equals(name)
                            ? Status.OK
                            : Status.UNAVAILABLE.withDescription(
                                    "this port serves keyspace " + answer.getName() + ", not " + name));
        }

        @Override
        public void onError(Throwable failure) {
            Status status = Status.fromThrowable(failure);
            if (status.getCode() == Status.Code.UNIMPLEMENTED) {
                status = name.equals(FIRST)
                        ? Status.OK
                        : Status.UNAVAILABLE.withDescription(
                                "this server does not support keyspaces, so it has no " + name);
            }
            verdict.complete(status);
        }

        @Override
        public void onCompleted() {
            verdict.complete(Status.UNAVAILABLE.withDescription("the server did not name its keyspace"));
        }
    }

    /** Carries the reason why a call was not sent. */
    private static final class Unchecked extends StatusException {
        private static final long serialVersionUID = 1;

        Unchecked(Status verdict) {
            super(verdict);
        }
    }

    /**
     * Drops a response that does not repeat the name. A proxy may pass the calls of one connection to different
     * servers.
     */
    private final class Echo<A> extends SimpleForwardingClientCallListener<A> {
        private final ClientCall<?, A> call;
        private boolean isForeign;

        Echo(ClientCall.Listener<A> listener, ClientCall<?, A> call) {
            super(listener);
            this.call = call;
        }

        @Override
        public void onHeaders(Metadata headers) {
            String echo = headers.get(HEADER);
            isForeign = !name.equals(echo == null ? FIRST : echo);
            if (isForeign) {
                call.cancel("wrong keyspace", null);
            } else {
                super.onHeaders(headers);
            }
        }

        @Override
        public void onMessage(A message) {
            if (!isForeign) {
                super.onMessage(message);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Status own = status.getCause() instanceof Unchecked unchecked ? unchecked.getStatus() : status;
            super.onClose(
                    isForeign
                            ? Status.INTERNAL.withDescription("the response is not from keyspace " + name
                                    + "; does a proxy pass requests to a server without keyspaces?")
                            : own,
                    trailers);
        }
    }
}
