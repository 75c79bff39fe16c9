package io.raftkv.benchmarks.load;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.TxnResponse;
import java.util.SplittableRandom;

/** The operations of the clients of a {@link ClosedLoop}, mostly of one key. */
public enum LoadWorkload {
    /** Only puts. */
    PUT("puts"),
    /** Reads that include all writes acknowledged before. */
    LINEARIZABLE_GET("linearizable gets"),
    /** Reads of the state of the server that receives them. */
    SERIALIZABLE_GET("serializable gets"),
    /** Puts and linearizable gets in equal numbers, at random. */
    MIXED("puts and linearizable gets"),
    /** Transactions that compare a key and then put and get it. */
    TRANSACTION("transactions"),
    /** Linearizable reads of 500 keys with their values. */
    PAGE("pages of 500 keys");

    private static final ByteString ALL_AFTER = ByteString.copyFrom(new byte[1]);
    private static final int PAGE_KEYS = 500;

    /** Receives the result of an operation. */
    interface Outcome {

        /** The server has responded. */
        void answered();

        /** The operation is finished, and the next one may begin. */
        void completed();

        /** The operation failed, or its outcome is unknown. */
        void failed(Throwable cause);
    }

    private final String title;

    LoadWorkload(String title) {
        this.title = title;
    }

    /** The name in tables. */
    public String title() {
        return title;
    }

    /** Starts an operation. */
    void begin(KVGrpc.KVStub stub, ByteString key, ByteString value, SplittableRandom random, Outcome outcome) {
        switch (this) {
            case PUT -> put(stub, key, value, outcome);
            case LINEARIZABLE_GET -> get(stub, key, RangeRequest.newBuilder(), outcome);
            case SERIALIZABLE_GET -> get(stub, key, RangeRequest.newBuilder().setSerializable(true), outcome);
            case MIXED -> {
                if (random.nextBoolean()) {
                    put(stub, key, value, outcome);
                } else {
                    get(stub, key, RangeRequest.newBuilder(), outcome);
                }
            }
            case TRANSACTION -> stub.txn(transaction(key, value), new Answer<TxnResponse>(outcome));
            case PAGE ->
                get(stub, key, RangeRequest.newBuilder().setRangeEnd(ALL_AFTER).setLimit(PAGE_KEYS), outcome);
        }
    }

    private static TxnRequest transaction(ByteString key, ByteString value) {
        var get =
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key));
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setResult(Compare.CompareResult.GREATER)
                        .setVersion(0))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value)))
                .addSuccess(get)
                .addFailure(get)
                .build();
    }

    private static void put(KVGrpc.KVStub stub, ByteString key, ByteString value, Outcome outcome) {
        stub.put(PutRequest.newBuilder().setKey(key).setValue(value).build(), new Answer<PutResponse>(outcome));
    }

    private static void get(KVGrpc.KVStub stub, ByteString key, RangeRequest.Builder request, Outcome outcome) {
        stub.range(request.setKey(key).build(), new Answer<RangeResponse>(outcome));
    }

    private record Answer<T>(Outcome outcome) implements StreamObserver<T> {

        @Override
        public void onNext(T response) {
            outcome.answered();
        }

        @Override
        public void onError(Throwable failure) {
            outcome.failed(failure);
        }

        @Override
        public void onCompleted() {
            outcome.completed();
        }
    }
}
