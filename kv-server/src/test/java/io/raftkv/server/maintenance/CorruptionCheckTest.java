package io.raftkv.server.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.AlarmMember;
import io.raftkv.client.proto.etcdserverpb.AlarmType;
import io.raftkv.client.proto.etcdserverpb.CompactionRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.raft.node.Loop;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvHash;
import io.raftkv.server.mvcc.TestStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The leader's regular comparison, in simulated time. The test decides what the other members answer. */
class CorruptionCheckTest {
    private static final Duration EVERY = Duration.ofHours(12);

    private final SimulatedMember member = new SimulatedMember();
    private final Alarms alarms = new Alarms(member.replicated(), member.store());

    @Test
    void differenceRaisesTheAlarmWhichStopsWritesButNotReads() {
        put();
        start(revision -> answer(new KvHash(own().hash() + 1, own().compactedRevision(), revision)));

        pass(EVERY.minusMinutes(1));
        assertThat(member.store().alarms().list()).isEmpty();
        pass(Duration.ofMinutes(1));

        assertThat(member.store().alarms().list())
                .containsExactly(AlarmMember.newBuilder()
                        .setMemberID(HashComparison.UNKNOWN)
                        .setAlarm(AlarmType.CORRUPT)
                        .build());
        assertThat(member.refusal(member.replicated().put(request()))).isEqualTo(KvError.CORRUPT);
        var read = RangeRequest.newBuilder().setKey(request().getKey()).build();
        assertThat(member.await(member.replicated().range(read)).getCount()).isEqualTo(1);
    }

    @Test
    void sameDataRaisesNoAlarm() {
        put();
        start(revision -> answer(own()));

        pass(EVERY);
        pass(EVERY);

        assertThat(member.store().alarms().list()).isEmpty();
    }

    @Test
    void memberWithAnotherCompactionIsComparedAgainInsteadOfBlamed() {
        put();
        put();
        var asked = new AtomicInteger();
        start(revision -> {
            if (asked.incrementAndGet() > 1) {
                return answer(own());
            }
            // The other member has already applied a compaction that reaches this one only now.
            var before = own();
            member.await(member.replicated()
                    .compact(
                            CompactionRequest.newBuilder().setRevision(revision).build()));
            assertThat(own()).isNotEqualTo(before);
            return answer(own());
        });

        pass(EVERY);

        assertThat(asked).hasValue(2);
        assertThat(member.store().alarms().list()).isEmpty();
    }

    @Test
    void runsThatAreShorterThanTheIntervalAddUp() {
        put();
        var asked = new AtomicInteger();
        for (int run = 0; run < 3; run++) {
            Loop loop = start(revision -> {
                asked.incrementAndGet();
                return answer(own());
            });
            pass(EVERY.dividedBy(2));
            loop.close();
            TestStore.finish(member.store().compaction());
        }

        assertThat(asked).hasValue(1);
    }

    private Loop start(PeerHashes peers) {
        var check = new CorruptionCheck(
                member.node()::status,
                member.store(),
                new StoreHashes(member.node(), member.replicated()),
                peers,
                alarms,
                EVERY);
        Loop loop = member.environment().newLoop("check", check);
        loop.start();
        member.environment().run();
        return loop;
    }

    private void pass(Duration time) {
        member.environment().letPass(time);
        member.letPass(Duration.ofMillis(200));
    }

    private KvHash own() {
        return new StoreHashes(member.node(), member.replicated()).hash(0).join();
    }

    private static CompletableFuture<Map<Long, KvHash>> answer(KvHash hash) {
        return CompletableFuture.completedFuture(Map.of(2L, hash));
    }

    private void put() {
        member.await(member.replicated().put(request()));
    }

    private static PutRequest request() {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    }
}
