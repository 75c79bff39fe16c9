package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node does with a request, and what it tells its caller. */
@ExtendWith(SilentNodes.class)
class RequestOutcomeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Long> cluster =
            new SimulatedCluster<>(simulation, 3, new Trace(0), (id, disk) -> new Journal());
    private long leader;

    @BeforeEach
    void elect() {
        simulation.runUntil(() -> cluster.leaders().size() == 1, TIMEOUT);
        simulation.runFor(Duration.ofSeconds(1));
        leader = cluster.leaders().getFirst();
    }

    @Test
    void callerMayReuseTheBufferOfACommandAtOnce() {
        var buffer = ByteBuffer.allocate(Long.BYTES).putLong(0, 5);
        var _ = cluster.node(leader).propose(buffer);
        buffer.putLong(0, 6);
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(LongStream.rangeClosed(1, 3)).allSatisfy(server -> {
            var node = cluster.node(server);
            var log = node.readLog(node.status().commitIndex(), 1);
            simulation.runUntil(log::isDone, TIMEOUT);
            assertThat(log.join().getFirst().payload().getLong()).isEqualTo(5);
        });
        assertThat(buffer.position()).isZero();
    }

    /** Only the successor has the entry on its disk when its election begins, so the old leader cannot commit it. */
    @Test
    void leaderThatTransfersItsLeadershipAnswersTheProposalsInItsLog() {
        var node = cluster.node(leader);
        long successor = leader % 3 + 1;
        cluster.disk(leader).slowDown(Duration.ofMillis(50));
        cluster.disk(successor % 3 + 1).slowDown(Duration.ofMillis(50));
        long lastIndex = node.status().lastLogIndex();
        var answer = node.propose(ByteBuffer.allocate(Long.BYTES));
        simulation.runUntil(() -> node.status().lastLogIndex() > lastIndex, TIMEOUT);

        var transfer = node.transferLeadership(successor);
        simulation.runUntil(() -> answer.isDone() && transfer.isDone(), TIMEOUT);

        assertThat(transfer).isCompletedWithValue(successor);
        assertThat(answer).isCompleted();
    }

    @Test
    void leaderThatIsCutOffDuringATransferDoesNotLetItsProposalsWaitForTheTimeout() {
        var node = cluster.node(leader);
        cluster.network().unplug(leader);
        var answer = node.propose(ByteBuffer.allocate(Long.BYTES));
        simulation.runFor(Duration.ofMillis(500));

        var transfer = node.transferLeadership(0);
        simulation.runUntil(() -> answer.isDone() && transfer.isDone(), TIMEOUT);

        assertThat(answer.exceptionNow()).hasMessageContaining("the leader was lost");
    }

    @Test
    void proposalsThatWaitForASuccessorWhichCrashesFailAtTheirTimeout() {
        var node = cluster.node(leader);
        long successor = leader % 3 + 1;
        cluster.kill(successor % 3 + 1);
        cluster.disk(leader).slowDown(Duration.ofMillis(50));
        long lastIndex = node.status().lastLogIndex();
        var answer = node.propose(ByteBuffer.allocate(Long.BYTES));
        simulation.runUntil(() -> node.status().lastLogIndex() > lastIndex, TIMEOUT);
        var _ = node.transferLeadership(successor);
        simulation.runUntil(() -> node.status().leader() == 0, TIMEOUT);
        cluster.kill(successor);
        simulation.runFor(node.raft().config().electionTimeout().plusMillis(100));
        assertThat(answer).isNotDone();

        simulation.runFor(TIMEOUT);

        assertThat(answer.exceptionNow()).isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    /** One of the two followers becomes the successor. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void followerLearnsThatItsRemovalOfTheLeaderHasSucceeded(int offset) {
        var follower = cluster.node((leader + offset) % 3 + 1);
        var change = follower.changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(leader)));
        simulation.runUntil(change::isDone, TIMEOUT);

        assertThat(change.join().voters()).hasSize(2).doesNotContain(leader);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverThatIsCutOffDuringTheRemovalOfTheLeaderDoesNotWaitForTheTimeout(boolean isLeader) {
        long asked = isLeader ? leader : leader % 3 + 1;
        var node = cluster.node(asked);
        var change = node.changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(leader)));
        simulation.runUntil(() -> !node.raft().configuration().contains(leader), TIMEOUT);
        LongStream.rangeClosed(1, 3)
                .filter(other -> other != asked)
                .forEach(other -> cluster.network().cut(List.of(new Link(asked, other), new Link(other, asked))));
        simulation.runUntil(change::isDone, TIMEOUT);

        assertThat(change.exceptionNow()).hasMessageContaining("the leader was lost");
    }

    @Test
    void changeWhoseLeaderCrashesFailsWithoutWaitingForTheTimeout() {
        var follower = cluster.node(leader % 3 + 1);
        var change = follower.changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(leader)));
        cluster.kill(leader);
        simulation.runUntil(change::isDone, TIMEOUT);

        assertThat(change.exceptionNow())
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("the leader was lost");
    }
}
