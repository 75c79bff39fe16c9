package io.raftkv.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.mvcc.RequestChecker;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicatedStoreTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    @Test
    void serializableReadsWaitUntilTheMemberHasCaughtUpAfterItsStart() {
        var member = new SimulatedMember();
        var caughtUp = new CompletableFuture<Void>();
        var store = new ReplicatedStore(
                member.node(),
                member.store(),
                new RequestChecker(128),
                Runnable::run,
                new LargeRequests(Runnable::run, Long.MAX_VALUE),
                new Proposals(member.node(), 4_096, SpaceQuota.NONE, Long.MAX_VALUE),
                caughtUp);
        var request = RangeRequest.newBuilder().setKey(KEY).setSerializable(true);

        var range = store.range(request.build());
        var txn = store.txn(TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(request))
                .build());
        member.await(store.put(PutRequest.newBuilder().setKey(KEY).build()));
        assertThat(range).isNotDone();
        assertThat(txn).isNotDone();

        caughtUp.complete(null);
        assertThat(range.join().getKvsCount()).isEqualTo(1);
        assertThat(txn.join().getResponses(0).getResponseRange().getKvsCount()).isEqualTo(1);
    }
}
