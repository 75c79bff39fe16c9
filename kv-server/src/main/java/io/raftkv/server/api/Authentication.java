package io.raftkv.server.api;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.config.ServerConfig.Auth.CommonNames;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.rights.Access;
import io.raftkv.server.rights.AuthState;
import io.raftkv.server.rights.Caller;
import io.raftkv.server.state.MvccStore;
import org.jspecify.annotations.Nullable;

/**
 * Finds out who makes a call, by its token or the common name of the client's certificate, and refuses calls for which
 * the user lacks the {@link CallRights}. Services get the user from {@link #caller()}.
 *
 * <p>If a user has logged in at another member, this member may not have applied that yet. So a call with an unknown
 * token waits until this member has applied everything that was committed before.
 */
public final class Authentication implements ServerInterceptor {

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    /** The header of clients that use JSON over HTTP. */
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final String BEARER = "Bearer ";

    private static final Context.Key<Caller> CALLER = Context.keyWithDefault("caller", Caller.ANONYMOUS);

    private final ReplicatedStore replicated;
    private final MvccStore store;
    private final Logins logins;
    private final CommonNames commonNames;

    /**
     * Recognizes the users of this member's cluster.
     *
     * @param commonNames whether a certificate identifies a user
     */
    public Authentication(ReplicatedStore replicated, MvccStore store, Logins logins, CommonNames commonNames) {
        this.replicated = replicated;
        this.store = store;
        this.logins = logins;
        this.commonNames = commonNames;
    }

    /** The same service with this check. */
    public BindableService on(BindableService service) {
        return () -> ServerInterceptors.intercept(service, this);
    }

    /** Who has made the current call. */
    static Caller caller() {
        return CALLER.get();
    }

    /** The same store, for the requests of the current call. */
    static ReplicatedStore as(ReplicatedStore anonymous) {
        var caller = caller();
        return caller.equals(Caller.ANONYMOUS) ? anonymous : anonymous.as(caller);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        var rights = CallRights.of(call.getMethodDescriptor().getFullMethodName());
        var token = token(headers);
        if (token == null && !store.auth().isEnabled() && rights != CallRights.ROOT_BY_LATEST_RIGHTS) {
            return next.startCall(call, headers); // the usual case without users, which should cost nothing
        }
        var arrived = new Arrived<>(call, headers, next, rights, token);
        boolean isUnknown = token != null && logins.read(token) == null;
        if (!isUnknown && rights != CallRights.ROOT_BY_LATEST_RIGHTS) {
            return begin(arrived);
        }
        var held = new HeldCall<>(call, () -> begin(arrived));
        var unused = replicated.linearize().whenComplete((index, noQuorum) -> held.begin());
        return held;
    }

    private record Arrived<Q, A>(
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> next,
            CallRights rights,
            @Nullable String token) {}

    private <Q, A> ServerCall.Listener<Q> begin(Arrived<Q, A> arrived) {
        var state = store.auth();
        var caller = caller(arrived, state);
        ObservedCalls.identify(arrived.call(), caller.user());
        try {
            check(arrived.rights(), new Access(state, caller));
        } catch (KvException refused) {
            return Answers.refuse(arrived.call(), Answers.statusOf(refused));
        }
        var listener = caller.equals(Caller.ANONYMOUS)
                ? arrived.next().startCall(arrived.call(), arrived.headers())
                : Contexts.interceptCall(
                        Context.current().withValue(CALLER, caller), arrived.call(), arrived.headers(), arrived.next());
        return arrived.rights() == CallRights.ROOT_FOR_CHANGES
                ? new RequestCheck<>(listener, arrived.call(), arrived.rights(), caller)
                : listener;
    }

    private Caller caller(Arrived<?, ?> arrived, AuthState state) {
        if (arrived.token() == null) {
            var name = commonNames == CommonNames.IDENTIFY_USERS
                    ? CommonName.ofClient(arrived.call().getAttributes())
                    : "";
            return name.isEmpty() ? Caller.ANONYMOUS : Caller.of(name, state.revision());
        }
        var user = logins.read(arrived.token());
        if (user != null) {
            return user;
        }
        return state.isEnabled() ? Caller.UNRECOGNIZED : Caller.ANONYMOUS;
    }

    private static void check(CallRights rights, Access access) throws KvException {
        switch (rights) {
            case NOTHING, OF_EACH_WATCH -> {
                // Everybody may begin the call.
            }
            case USER, OF_REQUEST, ROOT_FOR_CHANGES -> access.requireUser();
            case ROOT, ROOT_BY_LATEST_RIGHTS -> access.requireRoot();
        }
    }

    private static @Nullable String token(Metadata headers) {
        var token = headers.get(TOKEN);
        if (token == null) {
            token = headers.get(AUTHORIZATION);
        }
        return token != null && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
    }

    /** Checks the rights for a call that depend on its request. */
    private final class RequestCheck<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private final CallRights rights;
        private final Caller caller;
        private boolean isRefused;

        RequestCheck(ServerCall.Listener<Q> service, ServerCall<Q, ?> call, CallRights rights, Caller caller) {
            super(service);
            this.call = call;
            this.rights = rights;
            this.caller = caller;
        }

        @Override
        public void onMessage(Q request) {
            try {
                if (rights.needsRootFor(request)) {
                    new Access(store.auth(), caller).requireRoot();
                }
                super.onMessage(request);
            } catch (KvException refused) {
                isRefused = true;
                call.close(Answers.statusOf(refused), new Metadata());
            }
        }

        @Override
        public void onHalfClose() {
            if (!isRefused) {
                super.onHalfClose();
            }
        }
    }
}
