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
import io.raftkv.server.members.ClusterVersion;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.OpenSession;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Opens sessions, in which clients can safely repeat their writes, and recognizes these writes by their header. */
public final class SessionService extends SessionGrpc.SessionImplBase {

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("raftkv-session", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<@Nullable WriteOfSession> CURRENT = Context.key("raftkv-session");

    private final ClusterVersion level;
    private final RandomGenerator random;

    /** Serves the sessions of this member's cluster, with ids from a thread-safe source. */
    public SessionService(ClusterVersion level, RandomGenerator random) {
        this.random = random;
        this.level = level;
    }

    @Override
    public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> observer) {
        var caller = Authentication.caller();
        var entry = InternalRequest.newBuilder()
                .setOpenSession(OpenSession.newBuilder().setId(random.nextLong()))
                .build();
        Responses.send(
                onceKnown(() -> level.proposeAs(caller, entry, OpenSession.class)),
                opened -> OpenSessionResponse.newBuilder().setId(opened.getId()).build(),
                observer);
    }

    /** Makes a request only if all members support sessions. */
    private <T> CompletableFuture<T> onceKnown(Supplier<CompletableFuture<T>> request) {
        return level.ifReached(ClusterVersion.SESSIONS, KvError.SESSIONS_NOT_READY, request);
    }

    /**
     * The session's write that the header of a call names.
     *
     * @param ticket the content of the header
     */
    private record WriteOfSession(SessionService sessions, SessionTicket ticket) {}

    /** The store whose writes belong to the session in the current call's header; {@code store} itself without that header. */
    static ReplicatedStore inCurrentSession(ReplicatedStore store) {
        var current = CURRENT.get();
        return current == null ? store : store.in(current.ticket());
    }

    /** Executes the write of the current call, unless it names a session and some member does not support sessions. */
    static <T> CompletableFuture<T> ifSupported(Supplier<CompletableFuture<T>> write) {
        var current = CURRENT.get();
        return current == null ? write.get() : current.sessions().onceKnown(write);
    }

    /** Reads the header with which a write names its session. */
    public ServerInterceptor tickets() {
        return new Recognition();
    }

    private final class Recognition implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String header = headers.get(HEADER);
            if (header == null
                    || !KVGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
                return next.startCall(call, headers);
            }
            try {
                var context = Context.current()
                        .withValue(CURRENT, new WriteOfSession(SessionService.this, SessionTicket.parse(header)));
                return Contexts.interceptCall(context, call, headers, next);
            } catch (IllegalArgumentException malformed) {
                return Responses.refuse(
                        call, Status.INVALID_ARGUMENT.withDescription("raftkv-session: " + malformed.getMessage()));
            }
        }
    }
}
