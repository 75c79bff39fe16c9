package io.raftkv.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Member 3 has just started, is cut off, and lacks a put. */
class LocalReadsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
    private static final TxnRequest TXN = TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestRange(GET))
            .build();

    private final Simulation simulation = new Simulation(1);
    private final Map<Long, MvccStore> stores = new HashMap<>();
    private final SimulatedCluster<KvResult> cluster = new SimulatedCluster<>(
            simulation,
            3,
            new Trace(0),
            (server, disk) -> new KvStateMachine(
                    stores.computeIfAbsent(server, id -> new MvccStore(new MemoryStore())),
                    simulation.random("snapshots")));

    @BeforeEach
    void putWithoutMember3() {
        cluster.network().unplug(3);
        letPass(5);
        var put = requestsAt(1, true).put(PutRequest.newBuilder().setKey(KEY).build());
        letPass(1);
        assertThat(put).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serializableReadsWaitUntilTheMemberHasCaughtUpAfterItsStart(boolean hasCaughtUpBefore) {
        var requests = requestsAt(3, hasCaughtUpBefore);
        var range = requests.range(GET);
        var txn = requests.txn(TXN);
        letPass(2);
        assertThat(range).isNotDone();
        assertThat(txn).isNotDone();

        cluster.network().plugIn(3);
        letPass(3);

        assertThat(range.resultNow().getKvsCount()).isEqualTo(1);
        assertThat(txn.resultNow().getResponses(0).getResponseRange().getKvsCount())
                .isEqualTo(1);
    }

    @Test
    void restartedMemberThatFindsNoLeaderAnswersFromItsOwnState() {
        var range = requestsAt(3, true).range(GET);

        letPass(10);

        assertThat(range.resultNow().getKvsCount()).isZero();
    }

    @Test
    void memberThatHasNeverCaughtUpAnswersNoRead() {
        var requests = requestsAt(3, false);
        letPass(10);

        var range = requests.range(GET);
        var txn = requests.txn(TXN);
        letPass(10);

        assertThat(range.exceptionNow()).isInstanceOf(RaftException.NoLeader.class);
        assertThat(txn.exceptionNow()).isInstanceOf(RaftException.NoLeader.class);
        assertThat(requests.hasCaughtUp()).isFalse();
    }

    @Test
    void memberThatHasCaughtUpLateNeedsNoLeaderAfterwards() {
        var requests = requestsAt(3, false);
        letPass(10);
        cluster.network().plugIn(3);
        var _ = requests.linearize();
        letPass(5);
        cluster.network().unplug(3);

        assertThat(requests.range(GET).resultNow().getKvsCount()).isEqualTo(1);
    }

    private ReplicatedStore requestsAt(long id, boolean hasCaughtUp) {
        var node = cluster.node(id);
        return new ReplicatedStore(
                stores.get(id),
                new RequestChecker(128),
                Runnable::run,
                new LargeRequests(Runnable::run, Long.MAX_VALUE),
                new Proposals(node, 4_096, SpaceQuota.NONE, Long.MAX_VALUE),
                new LocalReads(node, hasCaughtUp));
    }

    private void letPass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }
}
