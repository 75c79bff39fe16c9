package io.raftkv.jepsen.sim;

import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.jepsen.workload.Rpc;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Watching;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SessionTicket;
import io.raftkv.server.proto.OpenSession;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The simulated counterpart of the gRPC layer: forwards requests, and says of each failure whether the request may have
 * had an effect.
 */
record FrontEnd(ReplicatedStore store, Services services) implements Store {

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return Refusals.told(store.range(request));
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return Refusals.told(store.put(request));
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return Refusals.told(store.deleteRange(request));
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return Refusals.told(store.txn(request));
    }

    @Override
    public CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
        return Refusals.told(store.compact(request));
    }

    @Override
    public CompletableFuture<Long> openSession() {
        return Refusals.told(services.openSession()).thenApply(OpenSession::getId);
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request, SessionTicket ticket) {
        return Refusals.told(store.in(ticket).put(request));
    }

    @Override
    public CompletableFuture<List<WatchResponse>> watch(Watching watching) {
        return services.watch(watching);
    }

    @Override
    public CompletableFuture<LeaseGrantResponse> grantLease(LeaseGrantRequest request) {
        return Refusals.told(services.leases().grant(request));
    }

    @Override
    public CompletableFuture<LeaseKeepAliveResponse> keepAlive(LeaseKeepAliveRequest request) {
        return Refusals.told(services.leases().keepAlive(request.getID()))
                .thenApply(ttl -> LeaseKeepAliveResponse.newBuilder()
                        .setID(request.getID())
                        .setTTL(ttl)
                        .build());
    }

    @Override
    public CompletableFuture<LeaseRevokeResponse> revokeLease(LeaseRevokeRequest request) {
        return Refusals.told(services.leases().revoke(request));
    }

    @Override
    public CompletableFuture<LockResponse> lock(LockRequest request) {
        return Refusals.told(services.lock(request));
    }

    @Override
    public Optional<Rpc> rpc() {
        return Optional.of(services.rpc());
    }
}
