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
import io.raftkv.server.kv.AnswerMemory;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.rights.Caller;

/** etcd's KV service. */
public final class KvService extends KVGrpc.KVImplBase {

    private final ReplicatedStore store;
    private final AnswerMemory memory;

    /**
     * Serves this member's store.
     *
     * @param memory limits the memory of responses
     */
    public KvService(ReplicatedStore store, AnswerMemory memory) {
        this.store = store.as(Caller.ANONYMOUS);
        this.memory = memory;
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
        Answers.send(Authentication.as(store).range(request, Answers.roomFor(observer, memory)), observer);
    }

    @Override
    public void rangeStream(RangeRequest request, StreamObserver<RangeStreamResponse> observer) {
        try {
            var call = (ServerCallStreamObserver<RangeStreamResponse>) observer;
            new RangeStream(Authentication.as(store).rangeInParts(request), call, memory).start();
        } catch (KvException refused) {
            observer.onError(Answers.statusOf(refused).asRuntimeException());
        }
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> observer) {
        var room = Answers.roomFor(observer, memory);
        Answers.send(SessionService.write(Authentication.as(store), written -> written.put(request, room)), observer);
    }

    @Override
    public void deleteRange(DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
        var room = Answers.roomFor(observer, memory);
        Answers.send(
                SessionService.write(Authentication.as(store), written -> written.deleteRange(request, room)),
                observer);
    }

    @Override
    public void txn(TxnRequest request, StreamObserver<TxnResponse> observer) {
        var room = Answers.roomFor(observer, memory);
        Answers.send(SessionService.write(Authentication.as(store), written -> written.txn(request, room)), observer);
    }

    @Override
    public void compact(CompactionRequest request, StreamObserver<CompactionResponse> observer) {
        Answers.send(Authentication.as(store).compact(request), observer);
    }
}
