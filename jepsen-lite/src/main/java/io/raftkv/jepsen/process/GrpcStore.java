package io.raftkv.jepsen.process;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.common.util.concurrent.MoreExecutors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.Departure;
import io.raftkv.client.Verdict;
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
import io.raftkv.jepsen.workload.CompactedException;
import io.raftkv.jepsen.workload.Etcd;
import io.raftkv.jepsen.workload.NotDoneException;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Watching;
import io.raftkv.server.kv.SessionTicket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A server as a client sees it, over one connection. Each request is sent once.
 *
 * @param channel to the server; its own retries must be off
 * @param timeoutNanos how long a client waits for an answer
 * @param program what the server runs
 */
record GrpcStore(ManagedChannel channel, long timeoutNanos, Program program) implements Store {

    private static final Metadata.Key<String> SESSION =
            Metadata.Key.of("raftkv-session", Metadata.ASCII_STRING_MARSHALLER);

    private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    /**
     * etcd applies the write with which it reaches its quota, and then gives this answer. This project's server gives
     * it without a write.
     */
    private static final String NO_SPACE = "etcdserver: mvcc: database space exceeded";

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(KVGrpc.getRangeMethod(), request);
    }

    @Override
    public CompletableFuture<List<RangeResponse>> rangeStream(RangeRequest request) {
        var departure = new Departure();
        var result = new CompletableFuture<List<RangeResponse>>();
        ClientCalls.asyncServerStreamingCall(
                channel.newCall(KVGrpc.getRangeStreamMethod(), options(departure)), request, new StreamObserver<>() {
                    private final List<RangeResponse> parts = new ArrayList<>();

                    @Override
                    public void onNext(RangeStreamResponse part) {
                        parts.add(part.getRangeResponse());
                    }

                    @Override
                    public void onError(Throwable failure) {
                        result.completeExceptionally(meaningOf(failure, departure));
                    }

                    @Override
                    public void onCompleted() {
                        result.complete(parts);
                    }
                });
        return result;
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

    private Channel with(SessionTicket ticket) {
        var header = new Metadata();
        header.put(SESSION, ticket.toString());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(header));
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
        return GrpcWatch.begin(channel, watching);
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
        return program instanceof Program.RaftKv ? CompletableFuture.completedFuture(null) : range(Etcd.get("nothing"));
    }

    @Override
    public CompletableFuture<LeaseRevokeResponse> revokeLease(LeaseRevokeRequest request) {
        return call(LeaseGrpc.getLeaseRevokeMethod(), request);
    }

    @Override
    public CompletableFuture<LockResponse> lock(LockRequest request) {
        return call(LockGrpc.getLockMethod(), request);
    }

    @Override
    public Optional<Rpc> rpc() {
        reconnectIfFailed();
        return Optional.of(new Rpc(
                channel,
                time -> CompletableFuture.runAsync(
                        () -> {}, CompletableFuture.delayedExecutor(time.toNanos(), TimeUnit.NANOSECONDS)),
                Duration.ofNanos(timeoutNanos),
                program instanceof Program.RaftKv));
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        return call(channel, method, request);
    }

    private <Q, A> CompletableFuture<A> call(Channel calls, MethodDescriptor<Q, A> method, Q request) {
        reconnectIfFailed();
        var departure = new Departure();
        ListenableFuture<A> answer = ClientCalls.futureUnaryCall(calls.newCall(method, options(departure)), request);
        var result = new CompletableFuture<A>();
        Futures.addCallback(
                answer,
                new FutureCallback<>() {
                    @Override
                    public void onSuccess(@Nullable A value) {
                        result.complete(value);
                    }

                    @Override
                    public void onFailure(Throwable failure) {
                        result.completeExceptionally(meaningOf(failure, departure));
                    }
                },
                MoreExecutors.directExecutor());
        return result;
    }

    private void reconnectIfFailed() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }

    private CallOptions options(Departure departure) {
        return CallOptions.DEFAULT
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(departure);
    }

    /**
     * Determines whether the request may have had an effect, with the rule of the client library. Only
     * {@link #NO_SPACE} has a rule of its own.
     */
    private Throwable meaningOf(Throwable failure, Departure departure) {
        Status status = Status.fromThrowable(failure);
        String text = String.valueOf(status.getDescription());
        if (text.equals(COMPACTED)) {
            return new CompactedException(text);
        }
        if (text.equals(NO_SPACE)) {
            return program instanceof Program.RaftKv ? new NotDoneException(text) : failure;
        }
        return Verdict.of(status, departure) == Verdict.UNKNOWN
                ? failure
                : new NotDoneException(departure.isPossible() ? text : "not sent: " + text);
    }
}
