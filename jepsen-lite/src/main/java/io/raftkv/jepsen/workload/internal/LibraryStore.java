package io.raftkv.jepsen.workload.internal;

import io.raftkv.client.Compare;
import io.raftkv.client.Delete;
import io.raftkv.client.DeleteResult;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Op;
import io.raftkv.client.OpResult;
import io.raftkv.client.Previous;
import io.raftkv.client.Put;
import io.raftkv.client.PutResult;
import io.raftkv.client.Txn;
import io.raftkv.client.TxnResult;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeResponse;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import io.raftkv.jepsen.workload.Store;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A store whose requests go through the client library, so that the checkers judge its conversions and its retries. Each
 * request has a client of its own. One that the library cannot express goes directly to the server.
 *
 * @param server for what the library cannot express
 * @param clients makes a new client
 */
public record LibraryStore(Store server, Supplier<KvClient> clients) implements Store {

    @Override
    public CompletableFuture<RangeResponse> range(RangeRequest request) {
        return call(client -> client.getAsync(of(request))).thenApply(LibraryStore::of);
    }

    @Override
    public CompletableFuture<PutResponse> put(PutRequest request) {
        return call(client -> client.putAsync(of(request))).thenApply(LibraryStore::of);
    }

    @Override
    public CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request) {
        return call(client -> client.deleteAsync(of(request))).thenApply(LibraryStore::of);
    }

    @Override
    public CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return comparesIntervals(request)
                ? server.txn(request)
                : call(client -> client.txnAsync(of(request))).thenApply(LibraryStore::of);
    }

    private <T> CompletableFuture<T> call(Function<KvClient, CompletableFuture<T>> request) {
        KvClient client = clients.get();
        return LibraryCalls.told(request.apply(client)).whenComplete((answer, failure) -> client.close());
    }

    private static boolean comparesIntervals(TxnRequest txn) {
        return txn.getCompareList().stream()
                        .anyMatch(compare -> !compare.getRangeEnd().isEmpty())
                || Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                        .anyMatch(
                                operation -> operation.hasRequestTxn() && comparesIntervals(operation.getRequestTxn()));
    }

    // Requests.

    private static Get of(RangeRequest range) {
        return Get.of(new KeyRange(range.getKey(), range.getRangeEnd()))
                .limit(range.getLimit())
                .atRevision(range.getRevision())
                .sortedBy(
                        Get.SortTarget.valueOf(range.getSortTarget().name()),
                        Get.SortOrder.valueOf(range.getSortOrder().name()))
                .content(
                        range.getCountOnly()
                                ? Get.Content.COUNT
                                : range.getKeysOnly() ? Get.Content.KEYS : Get.Content.PAIRS)
                .consistency(range.getSerializable() ? Get.Consistency.SERIALIZABLE : Get.Consistency.LINEARIZABLE)
                .created(new Get.Revisions(range.getMinCreateRevision(), range.getMaxCreateRevision()))
                .modified(new Get.Revisions(range.getMinModRevision(), range.getMaxModRevision()));
    }

    private static Put of(PutRequest put) {
        Put.Kept kept = put.getIgnoreValue()
                ? (put.getIgnoreLease() ? Put.Kept.BOTH : Put.Kept.VALUE)
                : (put.getIgnoreLease() ? Put.Kept.LEASE : Put.Kept.NOTHING);
        return Put.of(put.getKey(), put.getValue())
                .keeping(kept)
                .lease(put.getLease())
                .previous(previous(put.getPrevKv()));
    }

    private static Delete of(DeleteRangeRequest delete) {
        return Delete.of(new KeyRange(delete.getKey(), delete.getRangeEnd())).previous(previous(delete.getPrevKv()));
    }

    private static Previous previous(boolean isReturned) {
        return isReturned ? Previous.RETURNED : Previous.OMITTED;
    }

    private static Txn of(TxnRequest txn) {
        return Txn.when(txn.getCompareList().stream().map(LibraryStore::of).toArray(Compare[]::new))
                .then(txn.getSuccessList().stream().map(LibraryStore::of).toArray(Op[]::new))
                .otherwise(txn.getFailureList().stream().map(LibraryStore::of).toArray(Op[]::new));
    }

    private static Op of(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> of(operation.getRequestRange());
            case REQUEST_PUT -> of(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> of(operation.getRequestDeleteRange());
            case REQUEST_TXN, REQUEST_NOT_SET -> of(operation.getRequestTxn());
        };
    }

    private static Compare of(io.raftkv.client.proto.etcdserverpb.Compare compare) {
        return new Compare(
                compare.getKey(),
                Compare.Relation.valueOf(compare.getResult().name()),
                switch (compare.getTarget()) {
                    case VERSION, UNRECOGNIZED -> new Compare.Version(compare.getVersion());
                    case CREATE -> new Compare.CreateRevision(compare.getCreateRevision());
                    case MOD -> new Compare.ModRevision(compare.getModRevision());
                    case LEASE -> new Compare.Lease(compare.getLease());
                    case VALUE -> new Compare.Value(compare.getValue());
                });
    }

    // Results.

    private static RangeResponse of(GetResult result) {
        return RangeResponse.newBuilder()
                .setHeader(of(result.header()))
                .addAllKvs(result.pairs().stream().map(LibraryStore::of).toList())
                .setMore(result.more())
                .setCount(result.count())
                .build();
    }

    private static PutResponse of(PutResult result) {
        var response = PutResponse.newBuilder().setHeader(of(result.header()));
        return (result.previous() == null ? response : response.setPrevKv(of(result.previous()))).build();
    }

    private static DeleteRangeResponse of(DeleteResult result) {
        return DeleteRangeResponse.newBuilder()
                .setHeader(of(result.header()))
                .setDeleted(result.deleted())
                .addAllPrevKvs(result.previous().stream().map(LibraryStore::of).toList())
                .build();
    }

    private static TxnResponse of(TxnResult result) {
        var response = TxnResponse.newBuilder().setHeader(of(result.header())).setSucceeded(result.succeeded());
        for (OpResult each : result.results()) {
            var next = response.addResponsesBuilder();
            switch (each) {
                case GetResult get -> next.setResponseRange(of(get));
                case PutResult put -> next.setResponsePut(of(put));
                case DeleteResult delete -> next.setResponseDeleteRange(of(delete));
                case TxnResult txn -> next.setResponseTxn(of(txn));
            }
        }
        return response.build();
    }

    private static ResponseHeader of(Header header) {
        return ResponseHeader.newBuilder().setRevision(header.revision()).build();
    }

    private static io.raftkv.client.proto.mvccpb.KeyValue of(KeyValue pair) {
        return io.raftkv.client.proto.mvccpb.KeyValue.newBuilder()
                .setKey(pair.key())
                .setValue(pair.value())
                .setCreateRevision(pair.createRevision())
                .setModRevision(pair.modRevision())
                .setVersion(pair.version())
                .setLease(pair.lease())
                .build();
    }
}
