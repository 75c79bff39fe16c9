package io.raftkv.raft.internal.node.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.AppendEntriesResponse.Rejected;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.Nothing;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.raft.transport.LogRecorder;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LostEntriesTest {
    private static final String WARNING = "has lost entries that it had acknowledged";
    private static final long SECOND = 1_000_000_000;

    private final LogRecorder log = new LogRecorder();
    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Long> cluster = new SimulatedCluster<>(
            simulation, 3, new Trace(0), (id, disk) -> new InMemoryStateMachine<>(disk, new Nothing()));
    private long leader;
    private long follower;

    @BeforeEach
    void elect() {
        simulation.runFor(Duration.ofSeconds(5));
        leader = cluster.leaders().getFirst();
        follower = leader % 3 + 1;
    }

    @AfterEach
    void stopRecording() {
        log.close();
    }

    @Test
    void followerWithoutEntriesThatItHasAcknowledgedIsReportedOnceAMinute() {
        cluster.disk(follower).lieAboutForce();
        writeAndRestartTheFollower();
        assertThat(log.lines(WARNING)).singleElement().asString().contains("peer=" + follower);

        simulation.runFor(Duration.ofMinutes(1));
        assertThat(log.lines(WARNING)).hasSize(2);
    }

    @Test
    void noChangeOfMembersReliesOnAFollowerThatHasLostEntries() {
        cluster.disk(follower).lieAboutForce();
        writeAndRestartTheFollower();

        var removal = cluster.node(leader)
                .changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(6 - leader - follower)));
        simulation.runFor(Duration.ofSeconds(10));

        assertThat(removal).isCompletedExceptionally();
        assertThat(cluster.node(leader).status().configuration().isJoint()).isFalse();
        write();
    }

    @Test
    void followerIsListedOnlyWhileItAnswersThisLeaderInThisTerm() {
        cluster.disk(follower).lieAboutForce();
        writeAndRestartTheFollower();
        assertThat(cluster.node(leader).peersWithLostEntries()).containsExactly(follower);

        cluster.network().unplug(follower);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(cluster.node(leader).peersWithLostEntries()).isEmpty();

        cluster.network().plugIn(follower);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(cluster.node(leader).peersWithLostEntries()).containsExactly(follower);

        var _ = cluster.node(leader).transferLeadership(6 - leader - follower);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(cluster.ids())
                .allMatch(id -> cluster.node(id).peersWithLostEntries().isEmpty());
    }

    @Test
    void followerThatHasOnlyMissedEntriesIsNotReported() {
        writeAndRestartTheFollower();

        assertThat(log.lines(WARNING)).isEmpty();
    }

    @Test
    void onlyALongRunOfRejectionsCountsAndAnAcceptanceEndsIt() {
        var node = cluster.node(leader);
        var registry = new SimpleMeterRegistry();
        var metrics = new RaftMetrics(registry);
        metrics.observePeers(node.status().configuration(), node::status, () -> 0);
        var gauge = registry.get("raft.peer.lost.entries")
                .tag("peer", Long.toHexString(follower))
                .gauge();
        var lost = new LostEntries(node.raft(), metrics);
        long last = node.status().lastLogIndex();
        var rejected = new Rejected(follower, leader, node.term(), 0, last, new LogPosition(0, 0));
        var accepted = new Accepted(follower, leader, node.term(), 0, last);

        lost.hear(rejected, 0);
        lost.hear(rejected, 10 * SECOND);
        assertThat(gauge.value()).as("after two late ones").isZero();

        lost.hear(accepted, 10 * SECOND);
        for (int i = 0; i < 100; i++) {
            lost.hear(rejected, 10 * SECOND);
        }
        assertThat(gauge.value()).as("after a burst").isZero();

        lost.hear(rejected, 20 * SECOND);
        assertThat(gauge.value()).isEqualTo((double) last);

        lost.hear(accepted, 20 * SECOND);
        assertThat(gauge.value()).isZero();
        assertThat(registry.get("raft.lost.entries.reports").counter().count()).isOne();
    }

    private void writeAndRestartTheFollower() {
        write();
        cluster.crash(follower);
        write();
        cluster.restart(follower);
        simulation.runFor(Duration.ofSeconds(10));
    }

    private void write() {
        var written = cluster.node(leader).propose(ByteBuffer.allocate(1));
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(written).isCompleted();
    }
}
