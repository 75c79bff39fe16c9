package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.storage.StorageOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see while a leader dies, or disks are slow. */
@ExtendWith(SilentNodes.class)
class AvailabilityTest {
    private static final Duration DELAY = Duration.ofNanos(300_000);

    private final Map<Long, Journal> journals = new HashMap<>();
    private final List<CompletableFuture<Long>> answers = new ArrayList<>();
    private Simulation simulation;
    private SimulatedCluster<Long> cluster;
    private long leader;
    private long term;
    private List<Long> followers;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void deadLeaderIsReplacedInOneElectionHoweverTheHintsArrive(int size) {
        for (long seed = 1; seed <= 30; seed++) {
            start(seed, size);
            var random = simulation.random("test");
            proposeAt(followers);
            simulation.runFor(Duration.ofNanos(random.nextLong(1_000_000)));

            cluster.kill(leader);
            proposeAt(followers);
            long spread = seed % 2 == 0 ? 1 : 5_000_000;
            followers.forEach(id -> simulation.schedule(1_000_000 + random.nextLong(spread), () -> hint(id)));
            simulation.runFor(Duration.ofMillis(50));

            assertThat(cluster.node(followers.getFirst()).term())
                    .as("seed " + seed)
                    .isEqualTo(term + 1);
            assertThatEachProposalHasSucceededOnce();
        }
    }

    @Test
    void writesSurviveALeaderThatFallsSilent() {
        start(1, 3);
        cluster.pause(leader);

        proposeFor(4, followers);

        assertThatEachProposalHasSucceededOnce();
    }

    @Test
    void oneFollowersSuspicionDeposesNobodyAndLosesNoWrite() {
        start(1, 3);
        cluster.network().cut(List.of(new Link(followers.getFirst(), leader)));
        proposeAt(followers);
        simulation.runFor(Duration.ofMillis(10));
        cluster.network().heal();

        for (int i = 0; i < 5; i++) {
            hint(followers.getFirst());
            proposeFor(1, followers);
        }

        assertThat(cluster.node(leader).term()).isEqualTo(term);
        assertThatEachProposalHasSucceededOnce();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void leaderStaysIfAllDisksAreSlow(int size) {
        start(1, size);
        cluster.ids().forEach(id -> cluster.disk(id).slowDown(Duration.ofMillis(1_200)));

        proposeFor(20, cluster.ids());
        simulation.runFor(Duration.ofSeconds(5));

        assertThat(cluster.node(leader).term()).isEqualTo(term);
        assertThatEachProposalHasSucceededOnce();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void transferToAnyVoterPassesOverOneThatCannotApply(int replaying) {
        start(1, 3);
        environmentOf(followers.get(replaying)).stallLoop("raft-applier");
        proposeFor(1, List.of(leader));

        var transfer = cluster.node(leader).transferLeadership(0);
        simulation.runFor(Duration.ofMillis(100));

        assertThat(transfer).isCompletedWithValue(followers.get(1 - replaying));
    }

    @Test
    void serverThatIsElectedWhileItReplaysPassesTheLeadershipOn() {
        start(1, 3);
        long replaying = followers.getFirst();
        environmentOf(replaying).stallLoop("raft-applier");
        proposeFor(1, List.of(leader));

        var transfer = cluster.node(leader).transferLeadership(replaying);
        simulation.runFor(Duration.ofSeconds(3));

        assertThat(transfer).isCompletedWithValue(replaying);
        assertThat(cluster.leaders()).singleElement().isNotEqualTo(replaying);
    }

    @Test
    void joiningServerGetsItsVoteOnlyWhenItHasAppliedTheLog() {
        start(1, 1);
        proposeFor(1, List.of(leader));
        cluster.add(2);
        environmentOf(2).stallLoop("raft-applier");

        var _ = cluster.node(leader)
                .changeMembers(MembershipChange.of(new MembershipChange.Step.Join(2, SimulatedCluster.addressOf(2))));
        proposeFor(20, List.of(leader));
        assertThat(cluster.node(leader).status().configuration().voters()).containsExactly(1L);

        environmentOf(2).stallLoops(0);
        proposeFor(2, List.of(leader));
        assertThat(cluster.node(leader).status().configuration().voters()).containsExactly(1L, 2L);
    }

    /** The leader holds back its commit index while entries are unacknowledged. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void learnerAcknowledgesWhatItHasAppliedWithoutWaitingForAHeartbeat(int voters) {
        start(1, voters);
        long learner = voters + 1;
        cluster.add(learner);
        var _ = cluster.node(leader)
                .changeMembers(MembershipChange.of(
                        new MembershipChange.Step.AddLearner(learner, SimulatedCluster.addressOf(learner))));
        simulation.runFor(Duration.ofSeconds(2));

        var random = simulation.random("test");
        for (int burst = 0; burst < 50; burst++) {
            for (int i = 0; i < 3; i++) {
                proposeAt(List.of(learner));
                simulation.runFor(Duration.ofNanos(random.nextLong(3_000_000)));
            }
            simulation.runFor(Duration.ofMillis(20));

            assertThat(answers).as("burst " + burst).allMatch(answer -> answer.state() == Future.State.SUCCESS);
            assertThat(cluster.node(leader).raft().progress())
                    .as("burst " + burst)
                    .allMatch(peer ->
                            peer.matchIndex() == cluster.node(leader).status().lastLogIndex());
        }
    }

    @Test
    void leaderWhoseDiskStallsSaysSoAndHandsOver() {
        start(1, 3);
        cluster.disk(leader).slowDown(Duration.ofSeconds(10));

        proposeFor(2, followers);

        assertThat(cluster.leaders()).singleElement().isIn(followers);
        assertThatEachProposalHasSucceededOnce();
        assertThat(cluster.node(leader).diskStall()).isGreaterThan(Duration.ofSeconds(1));

        new FaultInjector(simulation, cluster).healAll();
        proposeFor(1, followers);
        assertThat(cluster.node(leader).diskStall()).isZero();
    }

    @Test
    void writesResumeSoonAfterAllDisksHaveHung() {
        for (long seed = 1; seed <= 10; seed++) {
            start(seed, 3);
            cluster.ids().forEach(id -> cluster.disk(id).slowDown(Duration.ofSeconds(20)));
            proposeFor(19, cluster.ids());
            cluster.ids().forEach(id -> cluster.disk(id).slowDown(Duration.ZERO));
            simulation.runFor(Duration.ofMillis(1_100));

            answers.clear();
            proposeAt(cluster.ids());
            simulation.runFor(Duration.ofSeconds(2));

            assertThat(answers).as("seed " + seed).allMatch(answer -> answer.state() == Future.State.SUCCESS);
        }
    }

    @Test
    void waitIsUnusualAtAServerWhoseRequestsDoNotReachItsLeader() {
        start(1, 3);
        proposeFor(3, cluster.ids());
        var muted = cluster.node(followers.getFirst());
        assertThat(muted.longestWait()).isZero();

        cluster.network().cut(List.of(new Link(followers.getFirst(), leader)));
        proposeFor(1, followers);

        assertThat(muted.status().leader()).isEqualTo(leader);
        assertThat(muted.longestWait()).isGreaterThan(muted.usualWait());
    }

    private void start(long seed, int size) {
        answers.clear();
        simulation = new Simulation(seed) {
            @Override
            protected long nanosToWakeUp(RandomGenerator random) {
                return random.nextLong(5_000, 200_000); // without the stalls of threads
            }
        };
        cluster = new SimulatedCluster<>(
                simulation,
                size,
                new Trace(0),
                (id, disk) -> journals.compute(id, (same, former) -> new Journal()),
                config -> RaftNodeConfig.of(config.clusterId(), config.raft().withWindows(RaftConfig.Windows.DEFAULTS))
                        .withStorage(new StorageOptions(1 << 20, 1 << 20)));
        cluster.network().setConditions(LinkConditions.GOOD.withDelays(DELAY, DELAY));
        simulation.runFor(Duration.ofSeconds(6));
        leader = cluster.leaders().getFirst();
        term = cluster.node(leader).term();
        followers = cluster.ids().stream().filter(id -> id != leader).toList();
    }

    private SimulatedEnvironment environmentOf(long id) {
        return (SimulatedEnvironment) cluster.environment(id);
    }

    private void hint(long follower) {
        cluster.network().refuseConnection(new Link(follower, leader));
    }

    private void proposeFor(int seconds, List<Long> servers) {
        for (int step = 0; step < 10 * seconds; step++) {
            proposeAt(servers);
            simulation.runFor(Duration.ofMillis(100));
        }
    }

    private void proposeAt(List<Long> servers) {
        servers.forEach(id -> answers.add(
                cluster.node(id).propose(ByteBuffer.allocate(Long.BYTES).putLong(0, answers.size()))));
    }

    private void assertThatEachProposalHasSucceededOnce() {
        assertThat(answers)
                .filteredOn(answer -> answer.state() != Future.State.SUCCESS)
                .isEmpty();
        assertThat(journals.get(followers.isEmpty() ? leader : followers.getFirst())
                        .commandIds())
                .doesNotHaveDuplicates()
                .hasSameSizeAs(answers);
    }
}
