package io.raftkv.server.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import java.util.Collections;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ParsedSizeTest {
    private static final int MANY = 1_000;

    /** Less than an empty message or set of fields needs on the heap. */
    private static final int OBJECT_BYTES = 32;

    static Stream<Message> requestsWithManyTinyObjects() {
        var groups = UnknownFieldSet.Field.newBuilder();
        Collections.nCopies(MANY, UnknownFieldSet.getDefaultInstance()).forEach(groups::addGroup);
        var unknown = UnknownFieldSet.newBuilder().addField(99, groups.build()).build();
        var operations = Collections.nCopies(MANY, RequestOp.getDefaultInstance());
        var txns = Stream.of(
                        TxnRequest.newBuilder().addAllCompare(Collections.nCopies(MANY, Compare.getDefaultInstance())),
                        TxnRequest.newBuilder().addAllSuccess(operations),
                        TxnRequest.newBuilder().addAllFailure(operations),
                        TxnRequest.newBuilder().setUnknownFields(unknown),
                        TxnRequest.newBuilder().addCompare(Compare.newBuilder().setUnknownFields(unknown)),
                        txnOf(RequestOp.newBuilder().setUnknownFields(unknown)),
                        txnOf(RequestOp.newBuilder()
                                .setRequestPut(PutRequest.newBuilder().setUnknownFields(unknown))),
                        txnOf(RequestOp.newBuilder()
                                .setRequestRange(RangeRequest.newBuilder().setUnknownFields(unknown))),
                        txnOf(RequestOp.newBuilder()
                                .setRequestDeleteRange(
                                        DeleteRangeRequest.newBuilder().setUnknownFields(unknown))))
                .flatMap(txn -> Stream.of(
                        txn.build(),
                        txnOf(RequestOp.newBuilder().setRequestTxn(txn)).build()));
        return Stream.concat(
                txns,
                Stream.of(
                        PutRequest.newBuilder().setUnknownFields(unknown).build(),
                        WatchRequest.newBuilder()
                                .setCreateRequest(
                                        WatchCreateRequest.newBuilder().setUnknownFields(unknown))
                                .build()));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("requestsWithManyTinyObjects")
    void everyObjectCountsWhereverItIs(Message request) {
        assertThat(ParsedSize.of(request)).isGreaterThan(MANY * OBJECT_BYTES);
    }

    @Test
    void usualTxnCostsLittleMoreThanItsBytesTwice() {
        var key = ByteString.copyFromUtf8("key");
        var put = PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[2_000]));
        var txn = txnOf(RequestOp.newBuilder().setRequestPut(put))
                .addCompare(Compare.newBuilder().setKey(key))
                .build();

        assertThat(ParsedSize.of(txn)).isBetween(4_000L, 5_000L);
    }

    private static TxnRequest.Builder txnOf(RequestOp.Builder operation) {
        return TxnRequest.newBuilder().addSuccess(operation);
    }
}
