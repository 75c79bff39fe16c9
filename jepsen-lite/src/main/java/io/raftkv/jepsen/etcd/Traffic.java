package io.raftkv.jepsen.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;

/**
 * The requests of {@link BadClients}. Each is encoded once and shared, so the tester's memory does not grow with the
 * number of calls.
 *
 * @param keyspace the keyspace of all requests; empty for the first one, and for etcd
 * @param watches each connection chooses one of them for all its streams
 * @param read a request with a large response
 * @param write a large request that goes through the log
 * @param writePermits one for each write that greedy clients may still send, which bounds the data on the servers' disks
 */
record Traffic(String keyspace, List<Call> watches, Call read, Call write, Semaphore writePermits) {

    static final ByteString LARGE_VALUE = ByteString.copyFrom(new byte[700_000]);
    static final int WRITE_PERMITS = 400;

    /** False, because no workload has this key. */
    private static final Compare NEVER = Compare.newBuilder()
            .setKey(ByteString.copyFromUtf8("crowd"))
            .setTarget(Compare.CompareTarget.VALUE)
            .setValue(ByteString.EMPTY)
            .build();

    /** As large as a write, but it only compares. */
    private static final Call COMPARISON = Call.of(
            KVGrpc.getTxnMethod(),
            TxnRequest.newBuilder()
                    .addCompare(NEVER.toBuilder().setValue(LARGE_VALUE))
                    .build());

    private static final int RANGES_PER_READ = 32;
    private static final int KEYS_PER_RANGE = 100;

    /** A request with its body for gRPC and for JSON. */
    record Call(MethodDescriptor<?, ?> method, ByteString grpc, ByteString json) {

        static <Q extends Message> Call of(MethodDescriptor<Q, ?> method, Q request) {
            var prefix = ByteBuffer.allocate(5).putInt(1, request.getSerializedSize());
            var grpc = ByteString.copyFrom(prefix).concat(request.toByteString());
            try {
                String json = JsonFormat.printer()
                        .preservingProtoFieldNames()
                        .omittingInsignificantWhitespace()
                        .print(request);
                return new Call(method, grpc, ByteString.copyFrom(json, StandardCharsets.UTF_8));
            } catch (InvalidProtocolBufferException unknownType) {
                throw new IllegalArgumentException(unknownType);
            }
        }

        static Call watch(WatchCreateRequest.Builder watch) {
            return of(
                    WatchGrpc.getWatchMethod(),
                    WatchRequest.newBuilder().setCreateRequest(watch).build());
        }

        boolean isWatch() {
            return method.getType() != MethodDescriptor.MethodType.UNARY;
        }

        /** Valid for watches and the methods of the service {@code KV}. */
        String jsonPath() {
            String name = String.valueOf(method.getBareMethodName()).toLowerCase(Locale.ROOT);
            return (isWatch() ? "/v3/" : "/v3/kv/") + name;
        }
    }

    /**
     * Requests that change neither a key nor the revision, so no checker can see them. They watch and read the keys of
     * the workload, and their write is a transaction whose comparison fails.
     */
    static Traffic withoutChanges() {
        var all = ByteString.copyFrom(new byte[1]);
        var watch = WatchCreateRequest.newBuilder().setKey(all).setRangeEnd(all).setPrevKv(true);
        var range = RangeRequest.newBuilder().setKey(all).setRangeEnd(all).setLimit(KEYS_PER_RANGE);
        var ranges = Collections.nCopies(
                RANGES_PER_READ, RequestOp.newBuilder().setRequestRange(range).build());
        var put = PutRequest.newBuilder().setKey(NEVER.getKey()).setValue(LARGE_VALUE);
        return new Traffic(
                "",
                List.of(Call.watch(watch), Call.watch(watch.clone().setStartRevision(1))),
                Call.of(
                        KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder().addAllSuccess(ranges).build()),
                Call.of(
                        KVGrpc.getTxnMethod(),
                        TxnRequest.newBuilder()
                                .addCompare(NEVER)
                                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                                .build()),
                new Semaphore(WRITE_PERMITS));
    }

    /** The write while there are permits, and then a request of the same size that writes nothing. */
    Call limitedWrite() {
        return writePermits.tryAcquire() ? write : COMPARISON;
    }
}
