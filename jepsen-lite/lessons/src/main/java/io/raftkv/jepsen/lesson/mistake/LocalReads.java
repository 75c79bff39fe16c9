package io.raftkv.jepsen.lesson.mistake;

import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.jepsen.workload.Store;
import java.util.concurrent.CompletableFuture;

/**
 * A server that answers all reads at once, which is a bug.
 *
 * @param server handles the requests
 */
public record LocalReads(Store server) implements Store {

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        var fast = request.toBuilder();
        fast.setSerializable(true); // the mistake
        return server.range(fast.build());
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return server.put(request);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return server.deleteRange(request);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return server.txn(request);
    }
}
