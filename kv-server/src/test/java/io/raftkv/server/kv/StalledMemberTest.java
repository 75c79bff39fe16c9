package io.raftkv.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.StateMachine;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import io.raftkv.server.maintenance.MemberHealth;
import io.raftkv.server.mvcc.RequestChecker;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower with a full disk cannot store a put that the others have committed. */
class StalledMemberTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).build();

    private final Simulation simulation = new Simulation(1);
    private final Map<Long, MvccStore> stores = Map.of(1L, newStore(), 2L, newStore(), 3L, newStore());
    private final SimulatedCluster<KvResult> cluster =
            new SimulatedCluster<>(simulation, 3, new Trace(0), (id, disk) -> stateMachineOf(id));
    private long full;
    private boolean isSlow;

    @BeforeEach
    void missAPut() {
        letPass(5);
        long leader = cluster.leaders().getFirst();
        full = leader % 3 + 1;
        cluster.disk(full).leaveRoomFor(0);
        letPass(2);
        var put = requestsAt(leader).put(PutRequest.newBuilder().setKey(KEY).build());
        letPass(1);
        assertThat(put).isCompleted();
    }

    @Test
    void readWaitsForAMemberThatHasJustFallenBehind() {
        var read = requestsAt(full).range(GET);
        cluster.disk(full).repair();
        letPass(5);

        assertThat(read.resultNow().getKvsCount()).isOne();
    }

    @Test
    void stalledMemberRefusesLinearizableReadsAtOnceUntilItHasCaughtUp() {
        letPass(6);
        assertThat(requestsAt(full).range(GET).exceptionNow()).isInstanceOf(RaftException.TimedOut.class);
        assertThat(requestsAt(full).range(GET.toBuilder().setSerializable(true).build()))
                .isCompleted();

        cluster.disk(full).repair();
        letPass(5);
        var read = requestsAt(full).range(GET);
        letPass(1);
        assertThat(read.resultNow().getKvsCount()).isOne();
    }

    @Test
    void stalledMemberSaysAtOnceThatItIsUnhealthy() {
        letPass(6);

        var health = new MemberHealth(cluster.node(full), stores.get(full)).linearizable();

        assertThat(health.resultNow().reason()).contains("lacks committed entries");
    }

    @Test
    void stalledMemberThatIsCutOffSaysThatItHasNoLeader() {
        letPass(6);
        cluster.network().unplug(full);
        letPass(3);

        var read = requestsAt(full).range(GET);
        letPass(8);

        assertThat(read.exceptionNow()).isInstanceOf(RaftException.NoLeader.class);
    }

    @Test
    void memberThatHasTheEntriesAndOnlyAppliesThemSlowlyIsNotStalled() {
        isSlow = true;
        cluster.disk(full).repair();
        letPass(2);
        var _ = requestsAt(cluster.leaders().getFirst())
                .put(PutRequest.newBuilder().setKey(KEY).build());
        letPass(8);

        assertThat(cluster.node(full).entriesBehind()).isPositive();
        assertThat(requestsAt(full).range(GET)).isNotDone();
    }

    /** A simulated loop waits for the time that it has kept the disk busy. */
    private StateMachine<KvResult> stateMachineOf(long id) {
        return new ObservedStateMachine<>(new KvStateMachine(stores.get(id), simulation.random("snapshots"))) {
            @Override
            protected void beforeApply(List<LogEntry> commands) {
                if (isSlow && id == full) {
                    cluster.disk(id).keepBusy(Duration.ofMinutes(1));
                }
            }
        };
    }

    private ReplicatedStore requestsAt(long id) {
        return new ReplicatedStore(cluster.node(id), stores.get(id), new RequestChecker(128), 4_096, Runnable::run);
    }

    private void letPass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    private static MvccStore newStore() {
        return new MvccStore(new MemoryStore());
    }
}
