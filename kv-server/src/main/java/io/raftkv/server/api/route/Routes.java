package io.raftkv.server.api.route;

import io.grpc.BindableService;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusException;
import io.raftkv.client.proto.raftkv.BackupGrpc;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.api.admission.HeldCall;
import io.raftkv.server.api.admission.LeaderRequired;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.api.admission.Responses;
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
    private final ServedKeyspace first;
    private final RoutingTable table;
    private final LocalKeyspaces local;
    private final Forwarder forwarder;
    private final Diversions diversions;
    private final ServerInterceptor observer;

    /** Limits the calls that wait until this machine knows whether their keyspace exists. */
    private final OpenCalls unknown;

    private final OpenCalls divertedOfFirst;

    /**
     * The routes of one machine.
     *
     * @param domain see {@link io.raftkv.server.config.KeyspaceSettings#domain}
     * @param observer sees the calls that reach no replica
     */
    public Routes(
            String domain,
            ServedKeyspace first,
            RoutingTable table,
            LocalKeyspaces local,
            Forwarder forwarder,
            ServerInterceptor observer) {
        this.first = first;
        this.domain = domain;
        this.table = table;
        this.local = local;
        this.forwarder = forwarder;
        this.observer = observer;
        this.unknown = local.limitFor("unknown keyspaces");
        this.diversions = new Diversions(table, local, forwarder);
        this.divertedOfFirst = local.serveFirst(first);
    }

    /**
     * The services of a port. Each call goes to the keyspace that it selects.
     *
     * @param ofPort the keyspace that the port is reserved for; null if it serves all
     */
    public List<ServerServiceDefinition> services(@Nullable String ofPort) {
        var selector = new KeyspaceSelector(ofPort, domain, table::isMachine);
        var routing = new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> ofFirst) {
                return route(selector, call, headers, ofFirst, /* isCaughtUp= */ false);
            }
        };
        return first.services().stream()
                .map(service -> ServerInterceptors.intercept(service, routing))
                .toList();
    }

    /** A service that belongs to no keyspace, such as gRPC's reflection. Its calls count as those of the first. */
    public ServerServiceDefinition ofMachine(BindableService service) {
        return ServerInterceptors.interceptForward(service, observer, first.calls());
    }

    /** See {@link OpenCalls#largeRequests}. */
    public ServerStreamTracer.Factory largeRequests() {
        return first.calls().largeRequests();
    }

    /** Must be called every {@link Diversions#INTERVAL}. Returns whether the first keyspace is better served by other members. */
    public boolean updateDiversions() {
        return diversions.update(first);
    }

    /** Ends all streams, and accepts no more calls from other machines. */
    public void beginStop() {
        first.calls().endStreams();
        divertedOfFirst.endStreams();
        local.beginStop();
    }

    /** Whether a call is open. It may have come from another machine. */
    public boolean hasOpenCalls() {
        return !local.calls().isIdle() || !first.calls().isIdle();
    }

    /** Ends all calls, and rejects new ones. */
    public void endAll() {
        first.calls().endAll();
        divertedOfFirst.endAll();
        local.calls().endAll();
    }

    private <Q, A> ServerCall.Listener<Q> route(
            KeyspaceSelector selector,
            ServerCall<Q, A> call,
            Metadata headers,
            ServerCallHandler<Q, A> ofFirst,
            boolean isCaughtUp) {
        var names = headers.getAll(NAME);
        String name;
        Keyspace keyspace;
        try {
            name = selector.choose(
                    domain.isEmpty() ? null : authorityOf(call, headers), names == null ? List.of() : names);
            if (name.equals(Catalog.FIRST_NAME)) {
                return diversions.start(first, call, headers, ofFirst, () -> List.of(divertedOfFirst));
            }
            keyspace = find(name, isCaughtUp);
        } catch (StatusException refused) {
            return observer.interceptCall(
                    call, headers, (observed, same) -> Responses.refuse(observed, refused.getStatus()));
        }
        var firstLook = table.firstLook();
        if (keyspace == null || !firstLook.isDone()) {
            boolean isUnknown = keyspace == null;
            return unknown.interceptCall(call, headers, (waiting, same) -> {
                var held = new HeldCall<>(
                        waiting,
                        () -> route(selector, waiting, headers, ofFirst, /* isCaughtUp= */ isUnknown || isCaughtUp));
                var _ = (isUnknown ? table.catchUp() : firstLook).whenComplete((done, failure) -> {
                    if (failure == null) {
                        held.begin();
                    } else {
                        held.refuse(
                                LeaderRequired.refusal(Responses.statusOf(RaftNode.causeOf(failure)), call, headers));
                    }
                });
                return held;
            });
        }
        // A replica that is joining or leaving may be the only one that is left to save.
        var here = BackupGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())
                ? local.find(table.clusterIdOf(keyspace))
                : here(keyspace);
        var named = names == null ? call : repeating(name, call);
        return here != null
                ? diversions.start(
                        here, named, headers, here::start, () -> List.of(forwarder.limitOf(keyspace), local.calls()))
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
        var keyspace = table.find(name);
        if (keyspace == null) {
            KeyspaceSelector.requireName(name);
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
    private @Nullable ServedKeyspace here(Keyspace keyspace) {
        var replica = local.find(table.clusterIdOf(keyspace));
        return replica != null && table.staysHere(keyspace) && replica.isVoter() ? replica : null;
    }

    /** Like {@link #services}, for the pages about health. */
    public HttpEndpoints pages(@Nullable String ofPort) {
        var selector = new KeyspaceSelector(ofPort, domain, table::isMachine);
        return (ofPort == null ? first.pages() : first.pages().onPortOf(ofPort))
                .with((uri, host, names) -> page(selector, new Page(uri, host, names), /* isCaughtUp= */ false));
    }

    /** A request for a page. */
    private record Page(String uri, @Nullable String host, List<String> names) {}

    private CompletionStage<HttpAnswer> page(KeyspaceSelector selector, Page page, boolean isCaughtUp) {
        Keyspace keyspace;
        try {
            var name = selector.choose(page.host(), page.names());
            if (name.equals(Catalog.FIRST_NAME)) {
                return first.pages().answer("GET", page.uri());
            }
            keyspace = find(name, isCaughtUp);
        } catch (StatusException refused) {
            int code = refused.getStatus().getCode() == Status.Code.NOT_FOUND ? NOT_FOUND : BAD_REQUEST;
            return CompletableFuture.completedFuture(
                    HttpAnswer.text(code, code + ": " + refused.getStatus().getDescription()));
        }
        if (keyspace == null) {
            return table.catchUp()
                    .thenCompose(done -> page(selector, page, /* isCaughtUp= */ true))
                    .exceptionally(failure -> unavailable("without a leader, this machine cannot find the keyspace"));
        }
        var here = here(keyspace);
        return here != null
                ? here.pages().answer("GET", page.uri())
                : forwarder
                        .page(keyspace, page.uri())
                        .exceptionally(
                                failure -> unavailable("no replica of the keyspace has a leader and can be reached"));
    }

    private static HttpAnswer unavailable(String reason) {
        return HttpAnswer.text(SERVICE_UNAVAILABLE, SERVICE_UNAVAILABLE + ": " + reason);
    }
}
