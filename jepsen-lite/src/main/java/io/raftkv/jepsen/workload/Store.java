package io.raftkv.jepsen.workload;

import io.raftkv.client.KvClient;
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
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.server.kv.SessionTicket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One server of the tested store, as a client sees it, with etcd's requests and answers. Each request is sent once and
 * never repeated. It fails with {@link NotDoneException} if it had no effect and never will. After any other failure,
 * or without an answer, its outcome is unknown.
 */
public interface Store {

    /** Reads keys. */
    CompletableFuture<RangeResponse> range(RangeRequest request);

    /** Reads keys as a stream. Completes with all its parts. */
    default CompletableFuture<List<RangeResponse>> rangeStream(RangeRequest request) {
        return unsupported("streams of keys");
    }

    /** Writes a key. */
    CompletableFuture<PutResponse> put(PutRequest request);

    /** Deletes keys. */
    CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request);

    /** Executes several operations at once if the comparisons hold. */
    CompletableFuture<TxnResponse> txn(TxnRequest request);

    /** Makes revisions before the given one unreadable. */
    default CompletableFuture<CompactionResponse> compact(CompactionRequest request) {
        return unsupported("compactions");
    }

    /** Opens a session, in which writes can safely be repeated. Completes with its id. */
    default CompletableFuture<Long> openSession() {
        return unsupported("sessions");
    }

    /** Writes a key, unless this write of the session has already been executed. */
    default CompletableFuture<PutResponse> put(PutRequest request, SessionTicket ticket) {
        return unsupported("sessions");
    }

    /** Deletes keys, unless this write of the session has already been executed. */
    default CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, SessionTicket ticket) {
        return unsupported("sessions");
    }

    /** Executes a transaction, unless this write of the session has already been executed. */
    default CompletableFuture<TxnResponse> txn(TxnRequest request, SessionTicket ticket) {
        return unsupported("sessions");
    }

    /** Lists, raises or clears alarms. */
    default CompletableFuture<AlarmResponse> alarm(AlarmRequest request) {
        return unsupported("alarms");
    }

    /** Hashes the keys of this server up to a revision. */
    default CompletableFuture<HashKVResponse> hashKv(HashKVRequest request) {
        return unsupported("hashes");
    }

    /** Watches keys for a limited time. Completes with all responses that the client has read, in order. */
    default CompletableFuture<List<WatchResponse>> watch(Watching watching) {
        return unsupported("watches");
    }

    /** Grants a lease with the requested id. */
    default CompletableFuture<LeaseGrantResponse> grantLease(LeaseGrantRequest request) {
        return unsupported("leases");
    }

    /** Renews a lease. The answer has a TTL of 0 if there is no such lease. */
    default CompletableFuture<LeaseKeepAliveResponse> keepAlive(LeaseKeepAliveRequest request) {
        return unsupported("leases");
    }

    /** Reads the remaining time of a lease, linearizably. The answer has a TTL of -1 if there is no such lease. */
    default CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request) {
        return unsupported("leases");
    }

    /** Lists all leases, linearizably. */
    default CompletableFuture<LeaseLeasesResponse> leases(LeaseLeasesRequest request) {
        return unsupported("leases");
    }

    /** Ends a lease and deletes its keys. */
    default CompletableFuture<LeaseRevokeResponse> revokeLease(LeaseRevokeRequest request) {
        return unsupported("leases");
    }

    /** Waits for a lock, at most as long as for any other answer. If the client gives up, it loses its place. */
    default CompletableFuture<LockResponse> lock(LockRequest request) {
        return unsupported("locks");
    }

    /** The whole gRPC API of the server, if it has one. */
    default Optional<Rpc> rpc() {
        return Optional.empty();
    }

    /**
     * A new client of the library, with a session, that begins at this server and turns to others by itself. Unlike this
     * interface, it repeats requests. Only the simulation offers one; its methods that block must not be used.
     */
    default Optional<KvClient> newClient() {
        return Optional.empty();
    }

    /**
     * Another way to the keys of this server, which offers only ranges, puts, deletions and transactions: the client library
     * in the simulation, and JSON with this project's real servers. Without one, this store.
     */
    default Store otherFrontEnd() {
        return this;
    }

    private static <T> CompletableFuture<T> unsupported(String what) {
        return CompletableFuture.failedFuture(new NotDoneException("this store does not support " + what));
    }
}
