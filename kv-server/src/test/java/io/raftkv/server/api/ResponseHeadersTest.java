package io.raftkv.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.ResponseHeader;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.kv.SessionTicket;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.proto.OpenSession;
import org.junit.jupiter.api.Test;

class ResponseHeadersTest {
    private static final ResponseHeaders HEADERS = new ResponseHeaders(0xc1, 0xa1, () -> 7);
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final SimulatedMember member = new SimulatedMember();
    private final ReplicatedStore store = member.replicated();

    @Test
    void onlyTheOutermostHeaderNamesTheMemberEvenIfAWriteIsRepeated() {
        member.store().respondWith(HEADERS::at);
        var put = RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(KEY));
        var txn = TxnRequest.newBuilder().addSuccess(put).build();
        var open = InternalRequest.newBuilder()
                .setOpenSession(OpenSession.newBuilder().setId(5));
        member.await(store.propose(open.build(), OpenSession.class));

        for (int attempt = 0; attempt < 2; attempt++) {
            var response = member.await(store.in(new SessionTicket(5, 1, 0)).txn(txn));
            assertThat(response.getHeader()).isEqualTo(HEADERS.at(2));
            assertThat(response.getResponses(0).getResponsePut().getHeader())
                    .isEqualTo(ResponseHeader.newBuilder().setRevision(2).build());
        }
    }

    @Test
    void readsAndWritesHaveCompleteHeaders() {
        member.store().respondWith(HEADERS::at);
        var range = RangeRequest.newBuilder().setKey(KEY).build();
        var put = PutRequest.newBuilder().setKey(KEY).build();
        var delete = DeleteRangeRequest.newBuilder().setKey(KEY).build();

        assertThat(member.await(store.range(range)).getHeader()).isEqualTo(HEADERS.at(1));
        assertThat(member.await(store.put(put)).getHeader()).isEqualTo(HEADERS.at(2));
        assertThat(member.await(store.range(range)).getHeader()).isEqualTo(HEADERS.at(2));
        assertThat(member.await(store.txn(TxnRequest.getDefaultInstance())).getHeader())
                .isEqualTo(HEADERS.at(2));
        assertThat(member.await(store.deleteRange(delete)).getHeader()).isEqualTo(HEADERS.at(3));
    }
}
