package io.raftkv.server.api.route;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.server.api.admission.OpenCalls;
import io.raftkv.server.api.admission.RequestReader;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.observe.HttpEndpoints;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a replica offers to clients. Thread-safe. */
public final class ServedKeyspace {
    private final long clusterId;
    private final Supplier<RaftStatus> status;
    private final Supplier<Duration> diskStall;
    private final List<ServerServiceDefinition> services;
    private final HttpEndpoints pages;
    private final OpenCalls calls;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final LongAdder requests = new LongAdder();

    /**
     * Indexes the services.
     *
     * @param clusterId the id by which clients know the keyspace
     * @param status that of the replica's node
     * @param diskStall see {@link io.raftkv.raft.node.RaftNode#diskStall}
     * @param services with all their interceptors, among them {@code calls}
     */
    public ServedKeyspace(
            long clusterId,
            Supplier<RaftStatus> status,
            Supplier<Duration> diskStall,
            List<ServerServiceDefinition> services,
            HttpEndpoints pages,
            OpenCalls calls) {
        this.clusterId = clusterId;
        this.status = status;
        this.diskStall = diskStall;
        this.services = List.copyOf(services);
        this.pages = pages;
        this.calls = calls;
        services.stream()
                .flatMap(service -> RequestReader.of(service).getMethods().stream())
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    long clusterId() {
        return clusterId;
    }

    List<ServerServiceDefinition> services() {
        return services;
    }

    HttpEndpoints pages() {
        return pages;
    }

    OpenCalls calls() {
        return calls;
    }

    /** Counts the calls that were routed or forwarded to a hosted replica. */
    public LongAdder requests() {
        return requests;
    }

    /** The method with this full name; null if the keyspace lacks it. */
    @Nullable
    ServerMethodDefinition<?, ?> method(String name) {
        return methods.get(name);
    }

    /** Passes a call to the replica. Its requests must be those of {@link RequestReader}, or valid ones. */
    @SuppressWarnings("unchecked") // methods of the same name have the same types
    <Q, A> ServerCall.Listener<Q> start(ServerCall<Q, A> call, Metadata headers) {
        var name = call.getMethodDescriptor().getFullMethodName();
        var method = (ServerMethodDefinition<Q, A>) methods.get(name);
        requests.increment();
        return method == null
                ? Responses.refuse(call, missing(name))
                : method.getServerCallHandler().startCall(call, headers);
    }

    /** The refusal of a method that hosted keyspaces lack. */
    static Status missing(String method) {
        return Status.UNIMPLEMENTED.withDescription("only the first keyspace serves " + method);
    }

    boolean isMember() {
        var current = status.get();
        return current.configuration().contains(current.self());
    }

    /** Whether the replica has caught up. A new one gets its vote only then. */
    boolean isVoter() {
        var current = status.get();
        return current.configuration().isVoter(current.self());
    }

    /** Whether another machine should send its clients here. */
    boolean acceptsForwarding() {
        return isVoter() && !isImpaired();
    }

    /** Whether requests would have to wait here, because the replica knows no leader, or its disk is stalled. */
    boolean isImpaired() {
        return isDiskStalled() || status.get().leader() == 0;
    }

    boolean isDiskStalled() {
        return !diskStall.get().isZero();
    }
}
