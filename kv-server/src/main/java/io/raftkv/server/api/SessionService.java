package io.raftkv.server.api;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.OpenSessionResponse;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SessionTicket;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.OpenSession;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Opens sessions, in which clients can safely repeat their writes, and recognizes these writes by their header. */
public final class SessionService extends SessionGrpc.SessionImplBase {

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("raftkv-session", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<@Nullable SessionTicket> CURRENT = Context.key("raftkv-session");

    private final ReplicatedStore replicated;
    private final RandomGenerator random;

    /** Serves the sessions of this member's cluster, with ids from a thread-safe source. */
    public SessionService(ReplicatedStore replicated, RandomGenerator random) {
        this.random = random;
        this.replicated = replicated;
    }

    @Override
    public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> observer) {
        var caller = Authentication.caller();
        var entry = InternalRequest.newBuilder()
                .setOpenSession(OpenSession.newBuilder().setId(random.nextLong()))
                .build();
        Responses.send(
                replicated.as(caller).proposeAsCaller(entry, OpenSession.class),
                opened -> OpenSessionResponse.newBuilder().setId(opened.getId()).build(),
                observer);
    }

    /** The store whose writes belong to the session in the current call's header; {@code store} itself without that header. */
    static ReplicatedStore inCurrentSession(ReplicatedStore store) {
        var current = CURRENT.get();
        return current == null ? store : store.in(current);
    }

    /** Reads the header with which a write names its session. */
    public ServerInterceptor tickets() {
        return new Recognition();
    }

    private static final class Recognition implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String header = headers.get(HEADER);
            if (header == null
                    || !KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
                return next.startCall(call, headers);
            }
            try {
                var context = Context.current().withValue(CURRENT, SessionTicket.parse(header));
                return Contexts.interceptCall(context, call, headers, next);
            } catch (IllegalArgumentException malformed) {
                return Responses.refuse(
                        call, Status.INVALID_ARGUMENT.withDescription("raftkv-session: " + malformed.getMessage()));
            }
        }
    }
}
