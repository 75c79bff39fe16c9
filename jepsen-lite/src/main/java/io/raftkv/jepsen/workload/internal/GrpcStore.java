package io.raftkv.jepsen.workload.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.raftkv.client.KvClient;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeStreamResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.OpenSessionResponse;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.jepsen.workload.Call;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Watching;
import io.raftkv.server.kv.SessionTicket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A server as a client sees it, over a real or a simulated channel. Each request is sent once.
 *
 * @param lockTimeout how long a client waits for a lock
 * @param clients see {@link Store#newClient}
 * @param frontEnds makes the {@link Store#otherFrontEnd} of this store
 */
public record GrpcStore(
        Rpc api, Duration lockTimeout, Supplier<Optional<KvClient>> clients, UnaryOperator<Store> frontEnds)
        implements Store {
    private static final String SESSION = "raftkv-session";

    /** Long enough for other clients to write. */
    private static final Duration BETWEEN_PARTS = Duration.ofMillis(5);

    private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    /**
     * etcd applies the write with which it reaches its quota, and then gives this answer. This project's server gives
     * it without a write.
     */
    private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";

    /**
     * A real server.
     *
     * @param channel its own retries must be off
     * @param timeout how long a client waits for an answer
     * @param isRaftKv whether the server is this project's
     */
    public static GrpcStore over(ManagedChannel channel, Duration timeout, boolean isRaftKv) {
        var rpc = new Rpc(
                channel,
                time -> CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS)),
                timeout,
                isRaftKv);
        var reconnecting = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                    channel.resetConnectBackoff();
                }
                return next.newCall(method, options);
            }
        };
        return new GrpcStore(rpc.through(reconnecting), timeout, Optional::empty, UnaryOperator.identity());
    }

    /** The same server with an {@link #otherFrontEnd}. */
    public GrpcStore withFrontEnd(Store other) {
        return new GrpcStore(api, lockTimeout, clients, grpc -> other);
    }

    @Override
    public Store otherFrontEnd() {
        return frontEnds.apply(this);
    }

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(KVGrpc.getRangeMethod(), request);
    }

    @Override
    public CompletableFuture<List<RangeResponse>> rangeStream(RangeRequest request) {
        return explained(Call.begin(api, KVGrpc.getRangeStreamMethod(), request, api.untilTimeout(), BETWEEN_PARTS)
                        .all())
                .thenApply(parts -> parts.stream()
                        .map(RangeStreamResponse::getRangeResponse)
                        .toList());
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return call(KVGrpc.getPutMethod(), request);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return call(KVGrpc.getDeleteRangeMethod(), request);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return call(KVGrpc.getTxnMethod(), request);
    }

    @Override
    public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
        return call(KVGrpc.getCompactMethod(), request);
    }

    @Override
    public CompletableFuture<Long> openSession() {
        return call(SessionGrpc.getOpenMethod(), OpenSessionRequest.getDefaultInstance())
                .thenApply(OpenSessionResponse::getId);
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request, SessionTicket ticket) {
        return call(with(ticket), KVGrpc.getPutMethod(), request);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, SessionTicket ticket) {
        return call(with(ticket), KVGrpc.getDeleteRangeMethod(), request);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request, SessionTicket ticket) {
        return call(with(ticket), KVGrpc.getTxnMethod(), request);
    }

    private Rpc with(SessionTicket ticket) {
        return api.with(SESSION, ticket.toString());
    }

    @Override
    public CompletableFuture<AlarmResponse> alarm(AlarmRequest request) {
        return call(MaintenanceGrpc.getAlarmMethod(), request);
    }

    @Override
    public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request) {
        return call(MaintenanceGrpc.getHashKVMethod(), request);
    }

    @Override
    public CompletableFuture<List<WatchResponse>> watch(Watching watching) {
        return GrpcWatch.begin(api, watching);
    }

    @Override
    public CompletableFuture<LeaseGrantResponse> grantLease(LeaseGrantRequest request) {
        return call(LeaseGrpc.getLeaseGrantMethod(), request);
    }

    @Override
    public CompletableFuture<LeaseKeepAliveResponse> keepAlive(LeaseKeepAliveRequest request) {
        return call(LeaseGrpc.getLeaseKeepAliveMethod(), request);
    }

    @Override
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
        return caughtUp().thenCompose(done -> call(LeaseGrpc.getLeaseTimeToLiveMethod(), request));
    }

    @Override
    public CompletableFuture<LeaseLeasesResponse> leases(LeaseLeasesRequest request) {
        return caughtUp().thenCompose(done -> call(LeaseGrpc.getLeaseLeasesMethod(), request));
    }

    /** An etcd answers questions about leases from a state that may be stale, unless a linearizable read precedes them. */
    private CompletableFuture<?> caughtUp() {
        return api.isRaftKv() ? CompletableFuture.completedFuture(null) : range(Etcd.get("nothing"));
    }

    @Override
    public CompletableFuture<LeaseRevokeResponse> revokeLease(LeaseRevokeRequest request) {
        return call(LeaseGrpc.getLeaseRevokeMethod(), request);
    }

    @Override
    public CompletableFuture<LockResponse> lock(LockRequest request) {
        var call = api.open(LockGrpc.getLockMethod(), request);
        var _ = api.after(lockTimeout).thenRun(call::cancel);
        return explained(call.first());
    }

    @Override
    public Optional<Rpc> rpc() {
        return Optional.of(api);
    }

    @Override
    public Optional<KvClient> newClient() {
        return clients.get();
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return call(api, method, request);
    }

    private <Q, A> CompletableFuture<A> call(Rpc through, MethodDescriptor<Q, A> method, Q request) {
        return explained(through.ask(method, request));
    }

    /** The rule of the client library says whether a request may have had an effect. Only these two failures have their own. */
    private <A> CompletableFuture<A> explained(CompletableFuture<A> answer) {
        return answer.exceptionallyCompose(failure -> {
            String text = String.valueOf(failure.getMessage());
            return CompletableFuture.failedFuture(
                    text.endsWith(COMPACTED)
                            ? new CompactedException(COMPACTED)
                            : text.endsWith(NO_SPACE) && api.isRaftKv() ? new NotDoneException(NO_SPACE) : failure);
        });
    }
}
