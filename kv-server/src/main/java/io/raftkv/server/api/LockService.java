package io.raftkv.server.api;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.v3lockpb.LockGrpc;
import io.raftkv.client.proto.v3lockpb.LockRequest;
import io.raftkv.client.proto.v3lockpb.LockResponse;
import io.raftkv.client.proto.v3lockpb.UnlockRequest;
import io.raftkv.client.proto.v3lockpb.UnlockResponse;
import io.raftkv.server.api.admission.Authentication;
import io.raftkv.server.api.admission.Responses;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.lock.Waiters;
import io.raftkv.server.permissions.Caller;

/** etcd's Lock service. */
public final class LockService extends LockGrpc.LockImplBase {
    private final Waiters waiting;
    private final ReplicatedStore store;
    private final ResponseHeaders headers;

    /** Serves the locks of this member's cluster. */
    public LockService(Waiters waiting, ReplicatedStore store, ResponseHeaders headers) {
        this.waiting = waiting;
        this.store = store.as(Caller.ANONYMOUS);
        this.headers = headers;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> observer) {
        var turn = waiting.as(Authentication.caller()).begin(request.getName(), request.getLease(), ByteString.EMPTY);
        ((ServerCallStreamObserver<?>) observer).setOnCancelHandler(turn::giveUp);
        Responses.send(
                turn.outcome(),
                won -> LockResponse.newBuilder()
                        .setHeader(headers.at(won.revision()))
                        .setKey(won.place().key())
                        .build(),
                observer);
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> observer) {
        Responses.send(
                Authentication.as(store)
                        .deleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(request.getKey())
                                .build()),
                deleted -> UnlockResponse.newBuilder()
                        .setHeader(deleted.getHeader())
                        .build(),
                observer);
    }
}
