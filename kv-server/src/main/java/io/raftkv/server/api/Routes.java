package io.raftkv.server.api;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusException;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.observe.HttpAnswer;
import io.raftkv.server.observe.HttpEndpoints;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Leads each request to its keyspace: to the first, to a replica on this machine, or to another machine. Thread-safe.
 *
 * <p>A request for the first keyspace costs a look at its headers. One for a local replica also costs two lookups in
 * hash maps.
 */
public final class Routes {

    private static final Metadata.Key<String> NAME =
            Metadata.Key.of(HttpEndpoints.KEYSPACE_HEADER, Metadata.ASCII_STRING_MARSHALLER);

    /** HTTP/2 allows this header in place of the authority. */
    private static final Metadata.Key<String> HOST = Metadata.Key.of("host", Metadata.ASCII_STRING_MARSHALLER);

    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int SERVICE_UNAVAILABLE = 503;

    private final String domain;
    private final Whereabouts whereabouts;
    private final LocalKeyspaces local;
    private final Forwarder forwarder;
    private final ObservedCalls observer;

    /** Limits the calls that wait until this machine knows whether their keyspace exists. */
    private final OpenCalls unknown;

    /**
     * The routes of one machine.
     *
     * @param domain see {@link io.raftkv.server.config.KeyspaceSettings#domain}
     * @param observer sees the calls that this machine executes or refuses
     */
    public Routes(
            String domain, Whereabouts whereabouts, LocalKeyspaces local, Forwarder forwarder, ObservedCalls observer) {
        this.domain = domain;
        this.whereabouts = whereabouts;
        this.local = local;
        this.forwarder = forwarder;
        this.observer = observer;
        this.unknown = local.limitFor("unknown keyspaces");
    }

    LocalKeyspaces local() {
        return local;
    }

    /**
     * The first interceptor of a port. It passes on only the calls for the first keyspace.
     *
     * @param ofPort the keyspace that the port is reserved for; null if it serves all
     */
    ServerInterceptor calls(@Nullable String ofPort) {
        var selectors = new Selectors(ofPort, domain, whereabouts::isMachine);
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> first) {
                return route(selectors, call, headers, first, /* isCaughtUp= */ false);
            }
        };
    }

    private <Q, A> ServerCall.Listener<Q> route(
            Selectors selectors,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> first,
            boolean isCaughtUp) {
        var names = headers.getAll(NAME);
        String name;
        Keyspace keyspace;
        try {
            name = selectors.choose(
                    domain.isEmpty() ? null : authorityOf(call, headers), names == null ? List.of() : names);
            if (name.equals(Catalog.FIRST_NAME)) {
                return first.startCall(call, headers);
            }
            keyspace = find(name, isCaughtUp);
        } catch (StatusException refused) {
            return observer.interceptCall(
                    call, headers, (observed, same) -> Answers.refuse(observed, refused.getStatus()));
        }
        if (keyspace == null) {
            return unknown.interceptCall(call, headers, (waiting, same) -> {
                var held = new HeldCall<>(
                        waiting, () -> route(selectors, waiting, headers, first, /* isCaughtUp= */ true));
                var unused = whereabouts.catchUp().whenComplete((done, failure) -> {
                    if (failure == null) {
                        held.begin();
                    } else {
                        held.refuse(Answers.statusOf(RaftNode.causeOf(failure)));
                    }
                });
                return held;
            });
        }
        // A replica that is joining or leaving may be the only one that is left to save.
        var here = BackupGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                ? local.find(whereabouts.clusterIdOf(keyspace))
                : here(keyspace);
        var named = names == null ? call : repeating(name, call);
        return here != null
                ? here.start(named, headers)
                : local.calls()
                        .interceptCall(named, headers, (open, same) -> forwarder.forward(keyspace, open, headers));
    }

    /** Repeats the name in the response's headers. A server without keyspaces would not, so the client can tell. */
    private static <Q, A> ServerCall<Q, A> repeating(String name, ServerCall<Q, A> call) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void sendHeaders(Metadata headers) {
                headers.put(NAME, name);
                super.sendHeaders(headers);
            }
        };
    }

    private static @Nullable String authorityOf(ServerCall<?, ?> call, Metadata headers) {
        var authority = call.getAuthority();
        return authority != null ? authority : headers.get(HOST);
    }

    /** The keyspace with this name; null if this machine must catch up before it can say that there is none. */
    private @Nullable Keyspace find(String name, boolean isCaughtUp) throws StatusException {
        var keyspace = whereabouts.find(name);
        if (keyspace == null) {
            Selectors.requireName(name);
            if (isCaughtUp) {
                throw Status.NOT_FOUND
                        .withDescription("there is no keyspace '" + name + "'; see kvctl keyspace list")
                        .asException();
            }
        }
        return keyspace;
    }

    /**
     * The replica on this machine, if it should serve new calls. One that is leaving would not learn the outcome of
     * writes once its group has removed it.
     */
    private LocalKeyspaces.@Nullable Entrance here(Keyspace keyspace) {
        var entrance = local.find(whereabouts.clusterIdOf(keyspace));
        return entrance != null
                        && whereabouts.staysHere(keyspace)
                        && entrance.keyspace().isVoter()
                ? entrance
                : null;
    }

    /** The same for the pages about health. */
    HttpEndpoints pages(HttpEndpoints first, @Nullable String ofPort) {
        var selectors = new Selectors(ofPort, domain, whereabouts::isMachine);
        return (ofPort == null ? first : first.onPortOf(ofPort))
                .with((uri, host, names) ->
                        page(selectors, new Page(first, uri, host, names), /* isCaughtUp= */ false));
    }

    /** A request for a page. */
    private record Page(
            HttpEndpoints first, String uri, @Nullable String host, List<String> names) {}

    private CompletionStage<HttpAnswer> page(Selectors selectors, Page page, boolean isCaughtUp) {
        Keyspace keyspace;
        try {
            var name = selectors.choose(page.host(), page.names());
            if (name.equals(Catalog.FIRST_NAME)) {
                return page.first().answer("GET", page.uri());
            }
            keyspace = find(name, isCaughtUp);
        } catch (StatusException refused) {
            int code = refused.getStatus().getCode() == Status.Code.NOT_FOUND ? NOT_FOUND : BAD_REQUEST;
            return CompletableFuture.completedFuture(
                    HttpAnswer.text(code, code + ": " + refused.getStatus().getDescription()));
        }
        if (keyspace == null) {
            return whereabouts
                    .catchUp()
                    .thenCompose(done -> page(selectors, page, /* isCaughtUp= */ true))
                    .exceptionally(failure -> unavailable("without a leader, this machine cannot find the keyspace"));
        }
        var here = here(keyspace);
        return here != null
                ? here.keyspace().pages().answer("GET", page.uri())
                : forwarder
                        .page(keyspace, page.uri())
                        .exceptionally(
                                failure -> unavailable("no replica of the keyspace has a leader and can be reached"));
    }

    private static HttpAnswer unavailable(String reason) {
        return HttpAnswer.text(SERVICE_UNAVAILABLE, SERVICE_UNAVAILABLE + ": " + reason);
    }
}
