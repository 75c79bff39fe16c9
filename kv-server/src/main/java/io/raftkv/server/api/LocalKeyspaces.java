package io.raftkv.server.api;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.raftkv.server.config.ClientLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicas on this machine that serve clients, without the first keyspace. Their calls are limited together, and
 * also for each keyspace, so none can take the share of all others or of the first. Thread-safe.
 */
public final class LocalKeyspaces {

    /**
     * A replica with the limits and the observer for its calls.
     *
     * @param methods by their full names
     */
    record Entrance(ServedKeyspace keyspace, Map<String, ServerMethodDefinition<?, ?>> methods) {

        /** Passes a call to the replica. Its requests must be those of {@link RequestReader}, or valid ones. */
        @SuppressWarnings("unchecked") // methods of the same name have the same types
        <Q, A> ServerCall.Listener<Q> start(ServerCall<Q, A> call, Metadata headers) {
            var name = call.getMethodDescriptor().getFullMethodName();
            var method = (ServerMethodDefinition<Q, A>) methods.get(name);
            keyspace.requests().increment();
            return method == null
                    ? Answers.refuse(call, missing(name))
                    : method.getServerCallHandler().startCall(call, headers);
        }
    }

    private final Map<Long, Entrance> byClusterId = new ConcurrentHashMap<>();
    private final ClientLimits limits;
    private final OpenCalls calls;
    private volatile boolean isStopping;

    /** Without any replica. */
    public LocalKeyspaces(ClientLimits limits) {
        this.limits = limits;
        this.calls = new OpenCalls(new CallLimit(limits, "the keyspaces besides the first"));
    }

    /**
     * Lets clients use a replica until the result is closed. Its open calls then end with {@code UNAVAILABLE}, so that
     * clients repeat them and reach another replica.
     */
    public AutoCloseable serve(ServedKeyspace keyspace, ObservedCalls observer) {
        var own = limitFor("the keyspace " + keyspace.name());
        var interceptors = List.of(own, calls, observer.of(keyspace.name()));
        var methods = new HashMap<String, ServerMethodDefinition<?, ?>>();
        for (var service : keyspace.services()) {
            ServerInterceptors.intercept(RequestReader.of(service), interceptors)
                    .getMethods()
                    .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        }
        byClusterId.put(keyspace.clusterId(), new Entrance(keyspace, methods));
        return () -> {
            byClusterId.remove(keyspace.clusterId());
            own.endAll();
        };
    }

    /** The refusal of a method that these keyspaces lack. */
    static Status missing(String method) {
        return Status.UNIMPLEMENTED.withDescription("only the first keyspace serves " + method);
    }

    /** A new limit of the size that one keyspace has. */
    OpenCalls limitFor(String whose) {
        return new OpenCalls(new CallLimit(limits.ofOneKeyspace(), whose));
    }

    /** The calls of all these keyspaces, including those that this machine forwards. */
    OpenCalls calls() {
        return calls;
    }

    /** The replica of a keyspace; null if none runs here. */
    @Nullable
    Entrance find(long clusterId) {
        return byClusterId.get(clusterId);
    }

    /** The replica for a call that another machine forwards; null if that machine should ask a third one. */
    @Nullable
    Entrance findForPeer(long clusterId) {
        var entrance = isStopping ? null : find(clusterId);
        return entrance != null && entrance.keyspace().acceptsForwarding() ? entrance : null;
    }

    /** Ends all streams, and accepts no more calls from other machines. */
    void beginStop() {
        isStopping = true;
        calls.endStreams();
    }
}
