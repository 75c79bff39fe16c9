package io.raftkv.jepsen.workload.internal;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseGrantRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseKeepAliveRequest;
import io.raftkv.client.proto.etcdserverpb.LeaseRevokeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.mvccpb.KeyValue;

/** Short forms for requests of etcd's API. */
public final class Etcd {

    private Etcd() {}

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public static RangeRequest get(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    /** Reads all keys with a prefix, whose last character must not be the highest one. */
    public static RangeRequest prefix(String prefix) {
        return between(
                prefix, prefix.substring(0, prefix.length() - 1) + (char) (prefix.charAt(prefix.length() - 1) + 1));
    }

    public static RangeRequest between(String from, String to) {
        return RangeRequest.newBuilder()
                .setKey(bytes(from))
                .setRangeEnd(bytes(to))
                .build();
    }

    public static PutRequest put(String key, String value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    }

    public static PutRequest put(String key, String value, long lease) {
        return put(key, value).toBuilder().setLease(lease).build();
    }

    public static DeleteRangeRequest delete(String key) {
        return DeleteRangeRequest.newBuilder().setKey(bytes(key)).build();
    }

    /** Grants a lease. For the id 0, the store chooses one. */
    public static LeaseGrantRequest grant(long id, long ttl) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
    }

    public static LeaseRevokeRequest revoke(long lease) {
        return LeaseRevokeRequest.newBuilder().setID(lease).build();
    }

    public static LeaseKeepAliveRequest keepAlive(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    public static CompactionRequest compact(long revision) {
        return CompactionRequest.newBuilder().setRevision(revision).build();
    }

    public static RequestOp op(TxnRequest txn) {
        return RequestOp.newBuilder().setRequestTxn(txn).build();
    }

    public static RequestOp op(PutRequest put) {
        return RequestOp.newBuilder().setRequestPut(put).build();
    }

    public static RequestOp op(RangeRequest range) {
        return RequestOp.newBuilder().setRequestRange(range).build();
    }

    public static RequestOp op(DeleteRangeRequest delete) {
        return RequestOp.newBuilder().setRequestDeleteRange(delete).build();
    }

    /** Compares the value of a key for equality. */
    public static Compare valueIs(String key, String value) {
        return Compare.newBuilder()
                .setKey(bytes(key))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.EQUAL)
                .setValue(bytes(value))
                .build();
    }

    /** Whether the value of a key is greater than this one. */
    public static Compare valueIsGreater(String key, String value) {
        return valueIs(key, value).toBuilder()
                .setResult(Compare.CompareResult.GREATER)
                .build();
    }

    /** Compares the revision of a key's last write; 0 means that the key must be absent. */
    public static Compare modRevisionIs(String key, long revision) {
        return Compare.newBuilder()
                .setKey(bytes(key))
                .setTarget(Compare.CompareTarget.MOD)
                .setResult(Compare.CompareResult.EQUAL)
                .setModRevision(revision)
                .build();
    }

    public static String key(KeyValue pair) {
        return pair.getKey().toStringUtf8();
    }

    public static String value(KeyValue pair) {
        return pair.getValue().toStringUtf8();
    }
}
