package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNodeConfig;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of proposals whose leader is replaced before it has answered them. */
@ExtendWith(SilentNodes.class)
class ProposalsAcrossTermsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration DELAY = Duration.ofNanos(300_000);

    private final Map<Long, Journal> journals = new HashMap<>();
    private final List<CompletableFuture<Long>> answers = new ArrayList<>();
    private Simulation simulation;
    private SimulatedCluster<Long> cluster;
    private long leader;
    private long entriesPerSnapshot = Integer.MAX_VALUE;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void transferFailsNoProposalOfAnyServer(long seed) {
        start(seed);
        proposeFor(20, cluster.ids());
        var transfer = cluster.node(leader).transferLeadership(0);
        proposeFor(100, cluster.ids());

        assertThatEachProposalSucceedsOnceAt(leader);
        assertThat(transfer).isCompleted();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void removalOfTheLeaderFailsNoProposalOfTheOthers(long seed) {
        start(seed);
        var others = List.of(follower(0), follower(1));
        proposeFor(20, others);
        var _ = cluster.node(leader).changeMembers(MembershipChange.of(new MembershipChange.Step.Remove(leader)));
        proposeFor(100, others);

        assertThatEachProposalSucceedsOnceAt(follower(0));
    }

    @Test
    void proposalThatArrivesTooLateAtTheOldLeaderTakesEffectOnce() {
        start(1);
        cluster.network().hold(packet -> packet.from() == follower(0) && packet.to() == leader);
        propose(follower(0));
        var _ = cluster.node(leader).transferLeadership(follower(1));
        simulation.runUntil(answers.getFirst()::isDone, TIMEOUT);

        simulation.runFor(Duration.ofMillis(200)); // until the new leader has heard from the old one
        var back = cluster.node(follower(1)).transferLeadership(leader);
        simulation.runUntil(back::isDone, TIMEOUT);
        cluster.network().release();

        assertThat(back).isCompletedWithValue(leader);
        assertThatEachProposalSucceedsOnceAt(leader);
    }

    /** The follower never sees the entry of its proposal, although it is committed. */
    @Test
    void proposalThatASnapshotMayContainIsNotSentAgain() {
        entriesPerSnapshot = 20;
        start(1);
        long behind = follower(0);
        cluster.network().cut(List.of(new Link(leader, behind)));
        propose(behind);
        proposeFor(100, List.of(leader));
        simulation.runUntil(answers.getLast()::isDone, TIMEOUT);
        assertThat(journals.get(leader).commandIds()).contains(0L);
        assertThat(answers.getFirst()).isNotDone();

        var _ = cluster.node(leader).transferLeadership(follower(1));
        simulation.runFor(TIMEOUT);

        assertThat(journals.get(behind).commandIds()).containsOnlyOnce(0L);
        assertThat(answers.getFirst().exceptionNow())
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("snapshot");
    }

    private void start(long seed) {
        simulation = new Simulation(seed);
        cluster = new SimulatedCluster<>(
                simulation,
                3,
                new Trace(0),
                (id, disk) -> journals.compute(id, (same, former) -> new Journal()),
                config -> config.withPersistEvery(new RaftNodeConfig.PersistEvery(entriesPerSnapshot, 1 << 20)));
        // Links keep their order, as connections do. A leader drops a proposal that a later one has overtaken.
        cluster.network().setConditions(LinkConditions.GOOD.withDelays(DELAY, DELAY));
        simulation.runUntil(() -> cluster.leaders().size() == 1, TIMEOUT);
        simulation.runFor(Duration.ofSeconds(1));
        leader = cluster.leaders().getFirst();
    }

    private long follower(int which) {
        return (leader + which) % 3 + 1;
    }

    private void proposeFor(int millis, List<Long> servers) {
        for (int step = 0; step < 4 * millis; step++) {
            servers.forEach(this::propose);
            simulation.runFor(Duration.ofNanos(250_000));
        }
    }

    /** Commands are numbered from 0. */
    private void propose(long server) {
        answers.add(cluster.node(server).propose(ByteBuffer.allocate(Long.BYTES).putLong(0, answers.size())));
    }

    private void assertThatEachProposalSucceedsOnceAt(long server) {
        simulation.runFor(TIMEOUT);
        assertThat(answers.stream().filter(answer -> answer.state() != Future.State.SUCCESS))
                .isEmpty();
        assertThat(journals.get(server).commandIds().stream().sorted())
                .containsExactlyElementsOf(
                        LongStream.range(0, answers.size()).boxed().toList());
    }
}
