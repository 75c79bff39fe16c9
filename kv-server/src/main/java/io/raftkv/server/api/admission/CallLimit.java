package io.raftkv.server.api.admission;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.health.v1.HealthGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.v3electionpb.ElectionGrpc;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.raft.internal.transport.LogLimiter;
import io.raftkv.server.api.flow.ChargedCall;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.config.ClientLimits;
import io.raftkv.server.mvcc.KvError;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses calls when too many are open, before their requests are read. Requests, which end soon, and streams, which can
 * stay open, have separate limits, so that neither can block the other. Thread-safe.
 */
public final class CallLimit {

    private static final Logger LOG = LoggerFactory.getLogger(CallLimit.class);

    static final Status REFUSAL = ChargedCall.TOO_MANY_REQUESTS;

    /**
     * Connections with few calls may exceed a limit by the limit divided by this number, so that no other client can lock them
     * out.
     */
    private static final int RESERVE_FRACTION = 16;

    private static final String TOO_LARGE =
            "a request is too large; store less in one key, or raise --max-request-bytes, and the heap with it, on all members";

    /** Methods that count as streams. They have a single response, but may wait for other clients indefinitely. */
    private static final Set<String> LONG_REQUESTS = Set.of(
            LockGrpc.getLockMethod().getFullMethodName(),
            ElectionGrpc.getCampaignMethod().getFullMethodName());

    /** Methods that are exempt from the limit, because they are answered at once and are needed most when a server is overloaded. */
    private static final Set<String> DIAGNOSES = Set.of(
            HealthGrpc.getCheckMethod().getFullMethodName(),
            MaintenanceGrpc.getStatusMethod().getFullMethodName());

    /**
     * Advice for the operator about limits that are checked later, keyed by the text of the refusal. The refusal itself cannot
     * include the advice, because clients compare its text literally.
     */
    private static final Map<String, String> ADVICE = Map.of(
            KvError.REQUEST_TOO_LARGE.text(),
            TOO_LARGE,
            KvError.TOO_MANY_OPERATIONS.text(),
            "a transaction has too many operations; split it, or raise --max-txn-ops on all members",
            KvError.ANSWER_TOO_LARGE.text(),
            "no memory for the response; read less at a time, or give this member a larger heap, such as"
                    + " RAFTKV_JAVA_OPTS=-Xmx2g",
            String.valueOf(REFUSAL.getDescription()),
            "too many requests or logins are waiting, or a keyspace exceeds its rate; use fewer clients, faster"
                    + " machines, a larger heap, or a higher --rate");

    /** The open calls of one kind. */
    private record Kind(String name, String flag, int max, AtomicInteger open) {}

    private final Kind requests;
    private final Kind streams;
    private final LogLimiter limiter = new LogLimiter(System::nanoTime);

    /** The clients whose calls are counted, for the log. */
    private final String whose;

    CallLimit(ClientLimits limits, String whose) {
        this.whose = whose;
        this.requests =
                new Kind("requests", "--max-waiting-requests", limits.maxWaitingRequests(), new AtomicInteger());
        this.streams = new Kind("streams", "--max-open-streams", limits.maxOpenStreams(), new AtomicInteger());
    }

    /** Whether a new call may begin. If so, it counts until {@link #end}. */
    boolean begin(MethodDescriptor<?, ?> method) {
        var kind = kindOf(method);
        int excess = kind.open.incrementAndGet() - kind.max;
        if (excess <= 0
                || DIAGNOSES.contains(method.getFullMethodName())
                || (ResponseMemory.current().charge().deservesReserve() && excess <= kind.max / RESERVE_FRACTION)) {
            return true;
        }
        kind.open.decrementAndGet();
        if (limiter.isNews(kind.flag)) {
            LOG.warn(
                    "refusing {} of {}: too many are open; use more members or fewer clients, or raise {} max={}",
                    kind.name,
                    whose,
                    kind.flag,
                    kind.max);
        }
        return false;
    }

    void end(MethodDescriptor<?, ?> method) {
        kindOf(method).open.decrementAndGet();
    }

    /** The part of the limit on streams that is used. */
    double streamUsage() {
        return (double) streams.open.get() / streams.max;
    }

    /** Logs what an operator can do if a call has failed because of a limit. */
    void explain(Status status) {
        warn(ADVICE.get(String.valueOf(status.getDescription())));
    }

    private void warn(@Nullable String advice) {
        if (advice != null && limiter.isNews(advice)) {
            LOG.warn("refused a request of a client: {}", advice);
        }
    }

    /** Watches for requests that are so large that gRPC refuses them before any interceptor sees them. */
    public ServerStreamTracer.Factory largeRequests() {
        var tracer = new ServerStreamTracer() {
            @Override
            public void streamClosed(Status status) {
                if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                        && String.valueOf(status.getDescription()).startsWith("gRPC message exceeds")) {
                    warn(TOO_LARGE);
                }
            }
        };
        return new ServerStreamTracer.Factory() {
            @Override
            public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                return tracer;
            }
        };
    }

    private Kind kindOf(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.UNARY
                        && !LONG_REQUESTS.contains(method.getFullMethodName())
                ? requests
                : streams;
    }
}
