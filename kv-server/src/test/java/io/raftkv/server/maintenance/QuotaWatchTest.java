package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmRequest;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.permissions.Caller;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The quota of a member, in simulated time. */
class QuotaWatchTest {
    private static final long QUOTA = 20_000;
    private static final int VALUE_BYTES = 1_000;

    private final SimulatedMember member = new SimulatedMember(QUOTA);
    private final Alarms alarms = new Alarms(member.replicated(), member.store());
    private final QuotaWatch watch = new QuotaWatch(member.store(), member.quota(), alarms, 1, "default");

    @BeforeEach
    void start() {
        member.environment().newLoop("quota", watch).start();
    }

    @Test
    void putThatWouldExceedTheQuotaIsRefusedWhenTheAlarmIsActive() {
        var registry = new SimpleMeterRegistry();
        alarms.register(registry);
        var gauge = registry.get("raftkv.alarms").tag("alarm", "NOSPACE").gauge();
        assertThat(gauge.value()).isZero();
        fill();

        assertThat(member.store().sizeInBytes()).isBetween(QUOTA - 2 * VALUE_BYTES, QUOTA);
        assertThat(active()).containsExactly(noSpace());
        assertThat(gauge.value()).isEqualTo(1);
        assertThat(member.refusal(put("small", 1))).isEqualTo(KvError.NO_SPACE);
        assertThat(member.await(member.replicated()
                                .range(RangeRequest.newBuilder()
                                        .setKey(ByteString.copyFromUtf8("k"))
                                        .build()))
                        .getCount())
                .isEqualTo(1);
    }

    @Test
    void writesWorkAgainAfterCompactionAndTheEndOfTheAlarm() {
        fill();
        member.await(member.replicated()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(member.store().state().revision())
                        .build()));
        while (member.store().compaction().step()) {}
        assertThat(member.refusal(put("k", VALUE_BYTES))).isEqualTo(KvError.NO_SPACE);

        clear();
        member.await(put("k", VALUE_BYTES));
        assertThat(active()).isEmpty();
    }

    @Test
    void alarmReturnsIfItIsClearedWhileTheStoreIsStillTooLarge() {
        var otherMember =
                new ReplicatedStore(member.node(), member.store(), new RequestChecker(128), 4_096, Runnable::run);
        while (member.store().sizeInBytes() < QUOTA) {
            member.await(otherMember.put(request("k", VALUE_BYTES)));
        }
        member.letPass(Duration.ofSeconds(2));
        assertThat(active()).containsExactly(noSpace());

        clear();
        member.letPass(Duration.ofSeconds(1));
        assertThat(active()).isEmpty();
        member.letPass(Duration.ofSeconds(3));
        assertThat(active()).containsExactly(noSpace());
    }

    @Test
    void putsInNestedTransactionsCount() {
        var outer = TxnRequest.newBuilder();
        for (int i = 0; i < 3; i++) {
            var put = RequestOp.newBuilder().setRequestPut(request("k" + i, VALUE_BYTES));
            outer.addSuccess(
                    RequestOp.newBuilder().setRequestTxn(TxnRequest.newBuilder().addFailure(put)));
        }
        while (member.store().sizeInBytes() < QUOTA - 3 * VALUE_BYTES) {
            member.await(put("k", 100));
        }

        assertThat(member.refusal(member.replicated().txn(outer.build()))).isEqualTo(KvError.NO_SPACE);
    }

    /** Puts until a put is refused. */
    private void fill() {
        CompletableFuture<?> last;
        do {
            last = put("k", VALUE_BYTES);
            member.await(last.handle((done, failure) -> true));
        } while (!last.isCompletedExceptionally());
        assertThat(member.refusal(last)).isEqualTo(KvError.NO_SPACE);
    }

    private CompletableFuture<PutResponse> put(String key, int valueBytes) {
        return member.replicated().put(request(key, valueBytes));
    }

    private static PutRequest request(String key, int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    private List<AlarmMember> active() {
        return member.await(alarms.request(AlarmRequest.getDefaultInstance(), Caller.MEMBER))
                .getAlarmsList();
    }

    private void clear() {
        member.await(alarms.request(
                AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                        .setMemberID(1)
                        .setAlarm(AlarmType.NOSPACE)
                        .build(),
                Caller.MEMBER));
    }

    private static AlarmMember noSpace() {
        return AlarmMember.newBuilder()
                .setMemberID(1)
                .setAlarm(AlarmType.NOSPACE)
                .build();
    }
}
