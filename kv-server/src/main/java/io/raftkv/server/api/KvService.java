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
import io.raftkv.server.rights.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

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
        Responses.build(room -> ofCaller.range(request, room), observer);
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
        write((written, room) -> written.put(request, room), observer);
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
        write((written, room) -> written.deleteRange(request, room), observer);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
        write((written, room) -> written.txn(request, room), observer);
    }

    private <A> void write(
            BiFunction<ReplicatedStore, ResponseLimit, CompletableFuture<A>> write, StreamObserver<A> observer) {
        var memory = ResponseMemory.current();
        Responses.send(
                SessionService.write(
                        Authentication.as(store), written -> memory.build(room -> write.apply(written, room))),
                observer);
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
        Responses.send(Authentication.as(store).compact(request), observer);
    }
}
