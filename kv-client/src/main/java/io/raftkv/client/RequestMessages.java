package io.raftkv.client;

import io.raftkv.client.proto.etcdserverpb.Compare.CompareResult;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareTarget;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;

/** Converts this client's values to request messages. */
final class RequestMessages {
    private RequestMessages() {}

    static RangeRequest of(Get get) {
        return RangeRequest.newBuilder()
                .setKey(get.range().key())
                .setRangeEnd(get.range().end())
                .setLimit(get.limit())
                .setRevision(get.revision())
                .setSortTarget(
                        switch (get.sortTarget()) {
                            case KEY -> RangeRequest.SortTarget.KEY;
                            case VERSION -> RangeRequest.SortTarget.VERSION;
                            case CREATE -> RangeRequest.SortTarget.CREATE;
                            case MOD -> RangeRequest.SortTarget.MOD;
                            case VALUE -> RangeRequest.SortTarget.VALUE;
                        })
                .setSortOrder(
                        switch (get.sortOrder()) {
                            case NONE -> RangeRequest.SortOrder.NONE;
                            case ASCEND -> RangeRequest.SortOrder.ASCEND;
                            case DESCEND -> RangeRequest.SortOrder.DESCEND;
                        })
                .setKeysOnly(get.content() == Get.Content.KEYS)
                .setCountOnly(get.content() == Get.Content.COUNT)
                .setSerializable(get.consistency() == Get.Consistency.SERIALIZABLE)
                .setMinCreateRevision(get.created().first())
                .setMaxCreateRevision(get.created().last())
                .setMinModRevision(get.modified().first())
                .setMaxModRevision(get.modified().last())
                .build();
    }

    static PutRequest of(Put put) {
        return PutRequest.newBuilder()
                .setKey(put.key())
                .setValue(put.value())
                .setLease(put.lease())
                .setPrevKv(put.previous() == Previous.RETURNED)
                .setIgnoreValue(put.kept() == Put.Kept.VALUE || put.kept() == Put.Kept.BOTH)
                .setIgnoreLease(put.kept() == Put.Kept.LEASE || put.kept() == Put.Kept.BOTH)
                .build();
    }

    static DeleteRangeRequest of(Delete delete) {
        return DeleteRangeRequest.newBuilder()
                .setKey(delete.range().key())
                .setRangeEnd(delete.range().end())
                .setPrevKv(delete.previous() == Previous.RETURNED)
                .build();
    }

    static TxnRequest of(Txn txn) {
        var request = TxnRequest.newBuilder();
        txn.compares().forEach(compare -> request.addCompare(of(compare)));
        txn.success().forEach(op -> request.addSuccess(of(op)));
        txn.failure().forEach(op -> request.addFailure(of(op)));
        return request.build();
    }

    /**
     * Requests the events of {@code watch} from {@code revision} on, 0 for now. Also requests progress reports. Without
     * them, a watch that receives no events could fall behind a compaction.
     */
    static WatchRequest of(Watch watch, long revision) {
        var create = WatchCreateRequest.newBuilder()
                .setKey(watch.range().key())
                .setRangeEnd(watch.range().end())
                .setStartRevision(revision)
                .setPrevKv(watch.previous() == Previous.RETURNED)
                .setProgressNotify(true);
        if (!watch.types().contains(WatchEvent.Type.PUT)) {
            create.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (!watch.types().contains(WatchEvent.Type.DELETE)) {
            create.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        return WatchRequest.newBuilder().setCreateRequest(create).build();
    }

    static io.raftkv.client.proto.authpb.Permission of(Permission permission) {
        return io.raftkv.client.proto.authpb.Permission.newBuilder()
                .setPermType(
                        switch (permission.type()) {
                            case READ -> io.raftkv.client.proto.authpb.Permission.Type.READ;
                            case WRITE -> io.raftkv.client.proto.authpb.Permission.Type.WRITE;
                            case READWRITE -> io.raftkv.client.proto.authpb.Permission.Type.READWRITE;
                        })
                .setKey(permission.range().key())
                .setRangeEnd(permission.range().end())
                .build();
    }

    private static RequestOp of(Op op) {
        var request = RequestOp.newBuilder();
        switch (op) {
            case Get get -> request.setRequestRange(of(get));
            case Put put -> request.setRequestPut(of(put));
            case Delete delete -> request.setRequestDeleteRange(of(delete));
            case Txn txn -> request.setRequestTxn(of(txn));
        }
        return request.build();
    }

    private static io.raftkv.client.proto.etcdserverpb.Compare of(Compare compare) {
        var message = io.raftkv.client.proto.etcdserverpb.Compare.newBuilder()
                .setKey(compare.key())
                .setResult(
                        switch (compare.relation()) {
                            case EQUAL -> CompareResult.EQUAL;
                            case GREATER -> CompareResult.GREATER;
                            case LESS -> CompareResult.LESS;
                            case NOT_EQUAL -> CompareResult.NOT_EQUAL;
                        });
        switch (compare.operand()) {
            case Compare.Version version ->
                message.setTarget(CompareTarget.VERSION).setVersion(version.number());
            case Compare.CreateRevision create ->
                message.setTarget(CompareTarget.CREATE).setCreateRevision(create.number());
            case Compare.ModRevision mod -> message.setTarget(CompareTarget.MOD).setModRevision(mod.number());
            case Compare.Lease lease -> message.setTarget(CompareTarget.LEASE).setLease(lease.id());
            case Compare.Value value -> message.setTarget(CompareTarget.VALUE).setValue(value.bytes());
        }
        return message.build();
    }
}
