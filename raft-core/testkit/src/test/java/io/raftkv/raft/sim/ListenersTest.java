package io.raftkv.raft.sim;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.session.Sum;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ListenersTest {
    private static final Duration SETTLING = Duration.ofSeconds(10);

    private final Map<Long, Sum> sums = new HashMap<>();
    private final Map<Long, List<String>> events = new HashMap<>();
    private final List<Long> tokens = new ArrayList<>();
    private Simulation simulation = new Simulation(1);
    private SimulatedCluster<ByteBuffer> cluster;
    private long acknowledged;

    private void start() {
        cluster = new SimulatedCluster<>(simulation, 3, new Trace(0), (server, disk) -> {
            sums.put(server, new Sum());
            return new InMemoryStateMachine<>(disk, sums.get(server));
        });
        cluster.ids().forEach(this::listen);
        cluster.afterEachStart(this::listen);
        simulation.runFor(SETTLING);
    }

    private void listen(long server) {
        var told = new ArrayList<String>();
        events.put(server, told);
        cluster.node(server).addListener(new RaftListener() {
            @Override
            public void statusChanged(RaftStatus status) {
                told.add(status.role() + " of " + status.configuration().members());
            }

            @Override
            public void becameLeader(long fencingToken) {
                told.add("leads with " + sums.get(server).value() + " of " + acknowledged);
                tokens.add(fencingToken);
            }

            @Override
            public void stoppedLeading() {
                told.add("stopped");
            }

            @Override
            public void removed() {
                told.add("removed");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void newLeaderIsToldOnlyWhenItHasAppliedWhatItsPredecessorsAcknowledged(long seed) {
        simulation = new Simulation(seed);
        start();
        for (int round = 1; round <= 5; round++) {
            for (int i = 0; i < 7; i++) {
                var _ = cluster.node(leader()).propose(bytes(1)).thenRun(() -> acknowledged++);
            }
            simulation.runFor(Duration.ofSeconds(1));
            cluster.ids().forEach(cluster::kill); // so that the next leader must apply its log again
            cluster.ids().forEach(cluster::restart);
            simulation.runFor(SETTLING);

            assertThat(events.get(leader()))
                    .endsWith("LEADER of [1, 2, 3]", "leads with " + 7 * round + " of " + 7 * round);
        }
        assertThat(tokens).hasSize(6).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void leaderThatIsCutOffOrClosedIsToldThatItHasStopped() {
        start();
        long first = leader();
        cluster.network().unplug(first);
        simulation.runFor(SETTLING);
        assertThat(events.get(first)).containsSequence("leads with 0 of 0", "stopped", "FOLLOWER of [1, 2, 3]");

        long second = leader();
        cluster.node(second).close();
        simulation.runFor(Duration.ofMillis(200));
        assertThat(events.get(second)).endsWith("leads with 0 of 0", "stopped");
    }

    @Test
    void listenerThatThrowsIsStillToldAndStopsNothing() {
        start();
        var roles = new ArrayList<RoleName>();
        long first = leader();
        cluster.node(first).addListener(new RaftListener() {
            @Override
            public void statusChanged(RaftStatus status) {
                roles.add(status.role());
                throw new IllegalStateException("as the test wants");
            }
        });
        simulation.runFor(SETTLING);
        var _ = cluster.node(first).transferLeadership(0);
        simulation.runFor(SETTLING);

        assertThat(roles).startsWith(RoleName.LEADER).endsWith(RoleName.FOLLOWER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removedNodeIsToldAndRefusesRequestsAtOnce(boolean isLeader) {
        start();
        long removed = isLeader ? leader() : leader() % 3 + 1;
        var node = cluster.node(removed);
        var change = node.changeMembers(MembershipChange.of(new Step.Remove(removed)));
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(change).isCompleted();
        assertThat(events.get(removed)).containsOnlyOnce("removed");

        var requests = List.of(node.propose(bytes(1)), node.read(), node.query(() -> 1), node.transferLeadership(0));
        simulation.runFor(Duration.ofMillis(100));
        assertThat(requests)
                .allSatisfy(request -> assertThat(request.exceptionNow()).isInstanceOf(RaftException.Removed.class));
    }

    @Test
    void newNodeIsNotRemovedByTheConfigurationsBeforeItsOwn() {
        start();
        change(new Step.Remove(leader() % 3 + 1));
        cluster.add(4);
        change(new Step.Join(4, SimulatedCluster.addressOf(4)));
        cluster.kill(4);
        cluster.restart(4);
        simulation.runFor(SETTLING);

        assertThat(cluster.node(4).status().configuration().isVoter(4)).isTrue();
        assertThat(events.get(4L)).isNotEmpty().doesNotContain("removed");
    }

    private void change(Step step) {
        var change = cluster.node(leader()).changeMembers(MembershipChange.of(step));
        simulation.runFor(SETTLING);
        assertThat(change).isCompleted();
    }

    private long leader() {
        return cluster.leaders().getFirst();
    }
}
