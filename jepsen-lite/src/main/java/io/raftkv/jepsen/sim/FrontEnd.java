package io.raftkv.jepsen.sim;

import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmResponse;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.HashKVRequest;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseLeasesResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeResponse;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseTimeToLiveResponse;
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
import io.raftkv.server.kv.RangeParts;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SessionTicket;
import io.raftkv.server.mvcc.AnswerRoom;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.proto.OpenSession;
import io.raftkv.server.rights.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The simulated counterpart of the gRPC layer: forwards requests, and says of each failure whether the request may have
 * had an effect.
 *
 * @param interleavesReads whether serializable reads wait briefly, so that they come in the middle of a write
 */
record FrontEnd(ReplicatedStore store, Services services, boolean interleavesReads) implements Store {
    /** So small that a few keys need several parts. */
    private static final long PART_BYTES = 32;

    /** Long enough for other clients to write. */
    private static final Duration BETWEEN_PARTS = Duration.ofMillis(5);

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return Refusals.told(
                interleavesReads && request.getSerializable()
                        ? services.inNextWrite().thenCompose(now -> store.range(request))
                        : store.range(request));
    }

    @Override
    public CompletableFuture<List<RangeResponse>> rangeStream(RangeRequest request) {
        try {
            return Refusals.told(rest(store.rangeInParts(request, PART_BYTES), new ArrayList<>()));
        } catch (KvException refused) {
            return Refusals.told(CompletableFuture.failedFuture(refused));
        }
    }

    private CompletableFuture<List<RangeResponse>> rest(RangeParts parts, List<RangeResponse> read) {
        return parts.next(AnswerRoom.UNLIMITED).thenCompose(part -> {
            read.add(part);
            return parts.hasNext()
                    ? services.ifAliveAfter(BETWEEN_PARTS).thenCompose(later -> rest(parts, read))
                    : CompletableFuture.completedFuture(read);
        });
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
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, SessionTicket ticket) {
        return Refusals.told(store.in(ticket).deleteRange(request));
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request, SessionTicket ticket) {
        return Refusals.told(store.in(ticket).txn(request));
    }

    @Override
    public CompletableFuture<AlarmResponse> alarm(AlarmRequest request) {
        return Refusals.told(services.alarms().request(request, Caller.ANONYMOUS));
    }

    @Override
    public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request) {
        return Refusals.told(store.hash(request.getRevision()))
                .thenApply(hash -> HashKVResponse.newBuilder()
                        .setHash(hash.hash())
                        .setCompactRevision(hash.compactedRevision())
                        .setHashRevision(hash.revision())
                        .build());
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
    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
        return Refusals.told(services.leases().timeToLive(request, store.caller(), AnswerRoom.UNLIMITED));
    }

    @Override
    public CompletableFuture<LeaseLeasesResponse> leases(LeaseLeasesRequest request) {
        return Refusals.told(services.leases().all(store.caller(), AnswerRoom.UNLIMITED));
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
