package io.raftkv.server.api;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.CompactionResponse;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RangeStreamResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.api.flow.ResponseMemory;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.ResponseLimit;
import io.raftkv.server.permissions.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** etcd's KV service. */
public final class KvService extends KVGrpc.KVImplBase {

    private final ReplicatedStore store;
    private final long partBytes;
    /** Serves this member's store. The parts of a RangeStream have about {@code partBytes}. */
    public KvService(ReplicatedStore store, long partBytes) {
        this.partBytes = partBytes;
        this.store = store.as(Caller.ANONYMOUS);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
        var ofCaller = Authentication.as(store);
        Responses.build(responseLimit -> ofCaller.range(request, responseLimit), observer);
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
        try {
            var call = (ServerCallStreamObserver<RangeStreamResponse>) observer;
            new RangeStream(Authentication.as(store).rangeInParts(request, partBytes), call, ResponseMemory.current())
                    .start();
        } catch (KvException refused) {
            observer.onError(Responses.statusOf(refused).asRuntimeException());
        }
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
        write(ReplicatedStore::put, request, observer);
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
        write(ReplicatedStore::deleteRange, request, observer);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
        write(ReplicatedStore::txn, request, observer);
    }

    /** A method of the store that may change keys. */
    private interface Write<Q, A> {
        CompletableFuture<A> apply(ReplicatedStore store, Q request, ResponseLimit limit);
    }

    private <Q, A> void write(Write<Q, A> write, Q request, StreamObserver<A> observer) {
        ReplicatedStore ofCaller = SessionService.inCurrentSession(Authentication.as(store));
        ResponseMemory memory = ResponseMemory.current();
        Function<ResponseLimit, CompletableFuture<A>> attempt = limit -> write.apply(ofCaller, request, limit);
        Responses.send(memory.build(attempt), observer);
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
        Responses.send(Authentication.as(store).compact(request), observer);
    }
}
