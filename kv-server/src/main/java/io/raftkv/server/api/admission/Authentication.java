package io.raftkv.server.api.admission;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.config.AuthSettings.CommonNames;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.observe.HttpPage;
import io.raftkv.server.permissions.Access;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.MvccStore;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who makes a call, by its token or the common name of the client's certificate, and refuses calls for which
 * the user lacks the {@link CallPermissions}. Services get the user from {@link #caller()}.
 *
 * <p>This member may have missed a login, or a change of users and roles. So a call with an unknown token, or one that
 * needs the latest permissions, waits until this member has applied everything that was committed before. If it cannot
 * find out what that is, the call is refused.
 */
public final class Authentication implements ServerInterceptor {

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The header of clients that use JSON over HTTP. */
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** The header that a grpc-gateway adds. Its certificate is not that of the client whose request it passes on. */
    static final Metadata.Key<String> GATEWAY = Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private static final Context.Key<Caller> CALLER = Context.keyWithDefault("caller", Caller.ANONYMOUS);

    private final ReplicatedStore replicated;
    private final MvccStore store;
    private final Logins logins;
    private final CommonNames commonNames;
    private final FirstEntry firstEntry;

    /**
     * Recognizes the users of this member's cluster.
     *
     * @param commonNames whether a certificate identifies a user
     * @param firstEntry calls wait while it is missing
     */
    public Authentication(
            ReplicatedStore replicated,
            MvccStore store,
            Logins logins,
            CommonNames commonNames,
            FirstEntry firstEntry) {
        this.replicated = replicated;
        this.store = store;
        this.logins = logins;
        this.commonNames = commonNames;
        this.firstEntry = firstEntry;
    }

    /** The user who has made the current call. */
    public static Caller caller() {
        return CALLER.get();
    }

    /** A view of the store that makes requests as the user of the current call. */
    public static ReplicatedStore as(ReplicatedStore anonymous) {
        var caller = caller();
        return caller.isAnonymous() ? anonymous : anonymous.as(caller);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var permissions = CallPermissions.of(call.getMethodDescriptor().getFullMethodName());
        var token = token(headers);
        // Other calls that read keys wait by themselves until a new member has caught up.
        boolean isCurrent =
                !firstEntry.isMissing() && (permissions != CallPermissions.OF_EACH_WATCH || replicated.hasCaughtUp());
        if (isCurrent
                && token == null
                && permissions == CallPermissions.OF_REQUEST
                && !store.auth().isEnabled()) {
            return next.startCall(call, headers); // the usual case without users, which should cost nothing
        }
        var arrived = new Arrived<>(call, headers, next, permissions, token);
        boolean isUnknown = token != null && logins.read(token) == null;
        if (isCurrent && !isUnknown && permissions != CallPermissions.ROOT_BY_LATEST_PERMISSIONS) {
            return begin(arrived);
        }
        var held = new HeldCall<>(call, () -> begin(arrived));
        var _ = firstEntry
                .ensure()
                .thenCompose(copied -> replicated.linearize())
                .whenComplete((index, failure) -> {
                    if (failure == null) {
                        held.begin();
                    } else {
                        held.refuse(
                                LeaderRequired.refusal(statusOfUnchecked(RaftNode.causeOf(failure)), call, headers));
                    }
                });
        return held;
    }

    /**
     * The status for a call whose permissions could not be checked. Its request was not even read, so the status must not say
     * that the outcome is unknown.
     */
    private static Status statusOfUnchecked(Throwable failure) {
        return failure instanceof RaftException.TimedOut || failure instanceof RaftException.OutcomeUnknown
                ? LeaderRequired.NO_LEADER
                : Responses.statusOf(failure);
    }

    private record Arrived<Q, A>(
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next,
            CallPermissions permissions,
            @Nullable String token) {}

    private <Q, A> ServerCall.Listener<Q> begin(Arrived<Q, A> arrived) {
        var commonName = arrived.token() != null || arrived.headers().containsKey(GATEWAY)
                ? ""
                : CommonName.ofClient(arrived.call().getAttributes());
        var caller = caller(arrived.token(), commonName, arrived.permissions());
        ObservedCalls.identify(arrived.call(), caller.user());
        ResponseMemory.current().charge().account().identify(caller.user());
        var refusal = refusal(arrived.permissions(), caller);
        if (refusal != null) {
            return Responses.refuse(arrived.call(), refusal);
        }
        return switch (arrived.permissions()) {
            case NOTHING, OF_REQUEST, OF_EACH_WATCH -> start(arrived, arrived.call(), caller);
            case USER, ROOT, ROOT_BY_LATEST_PERMISSIONS -> {
                var checked = new CheckedCall<>(arrived.call(), arrived.permissions(), caller);
                yield checked.guard(start(arrived, checked, caller));
            }
        };
    }

    private static <Q, A> ServerCall.Listener<Q> start(Arrived<Q, A> arrived, ServerCall<Q, A> call, Caller caller) {
        return caller.isAnonymous()
                ? arrived.next().startCall(call, arrived.headers())
                : Contexts.interceptCall(
                        Context.current().withValue(CALLER, caller), call, arrived.headers(), arrived.next());
    }

    private Caller caller(@Nullable String token, String commonName, CallPermissions permissions) {
        var state = store.auth();
        if (token == null) {
            var name = commonNames == CommonNames.IDENTIFY_USERS ? commonName : "";
            // A certificate stays valid when its user is changed, even by changes that a backup finds only in the log.
            long revision = permissions == CallPermissions.ROOT ? Long.MAX_VALUE : state.revision();
            return name.isEmpty() ? Caller.ANONYMOUS : Caller.of(name, revision);
        }
        var user = logins.read(token);
        if (user != null) {
            return user;
        }
        return state.isEnabled() ? Caller.UNRECOGNIZED : Caller.ANONYMOUS;
    }

    /** Why the caller may not make such a call, as far as this member has applied the log; null if it may. */
    private @Nullable Status refusal(CallPermissions permissions, Caller caller) {
        var access = new Access(store.auth(), caller);
        try {
            switch (permissions) {
                case NOTHING, OF_EACH_WATCH -> {
                    // Everybody may begin the call.
                }
                case USER, OF_REQUEST -> access.requireUser();
                case ROOT, ROOT_BY_LATEST_PERMISSIONS -> access.requireRoot();
            }
            return null;
        } catch (KvException refused) {
            return Responses.statusOf(refused);
        }
    }

    /** Whether the client of an HTTP page may do everything, as far as this member knows. Without authentication, every client may. */
    public boolean isRoot(HttpPage.Credentials client) {
        if (!replicated.hasCaughtUp()) {
            return false;
        }
        var caller =
                caller(withoutScheme(client.authorization()), CommonName.of(client.session()), CallPermissions.ROOT);
        return refusal(CallPermissions.ROOT, caller) == null;
    }

    private static @Nullable String token(Metadata headers) {
        var token = headers.get(TOKEN);
        return withoutScheme(token == null ? headers.get(AUTHORIZATION) : token);
    }

    private static @Nullable String withoutScheme(@Nullable String token) {
        return token != null && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
    }

    /**
     * A call that is checked again with each request and after the last one, because a client can delay them as long as
     * it likes. A call that only reads is also checked before each response, so the permissions are at least as new as the
     * data.
     */
    private final class CheckedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final CallPermissions permissions;
        private final Caller caller;
        private volatile boolean isRefused;

        CheckedCall(ServerCall<Q, A> call, CallPermissions permissions, Caller caller) {
            super(call);
            this.permissions = permissions;
            this.caller = caller;
        }

        ServerCall.Listener<Q> guard(ServerCall.Listener<Q> service) {
            return new SimpleForwardingServerCallListener<>(service) {
                @Override
                public void onMessage(Q request) {
                    if (passes()) {
                        super.onMessage(request);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (passes()) {
                        super.onHalfClose();
                    }
                }
            };
        }

        @Override
        public void sendMessage(A response) {
            if (permissions == CallPermissions.ROOT_BY_LATEST_PERMISSIONS || passes()) {
                super.sendMessage(response);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!isRefused) {
                super.close(status, trailers);
            }
        }

        private boolean passes() {
            var refusal = refusal(permissions, caller);
            if (refusal != null) {
                close(refusal, new Metadata());
                isRefused = true;
            }
            return !isRefused;
        }
    }
}
