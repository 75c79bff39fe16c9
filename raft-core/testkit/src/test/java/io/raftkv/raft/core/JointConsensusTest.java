package io.raftkv.raft.core;

import static io.raftkv.raft.core.AppliedRules.assertApplied;
import static io.raftkv.raft.core.Safety.UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftkv.raft.core.MembershipChange.Step;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the cluster changes its members, and what becomes of a leader that leaves: P 6 and D 4. */
class JointConsensusTest {

    // Joint consensus.

    @Test
    void allVotersCanBeExchangedAtOnce() {
        var cluster = Cluster.of(3);
        cluster.startNewServers(4, 5, 6);
        cluster.elect(1);
        cluster.propose(1, "before");
        cluster.change(1, new Step.AddLearner(4, "4"), new Step.AddLearner(5, "5"), new Step.AddLearner(6, "6"));
        cluster.run(Cluster.ELECTION_TIMEOUT);
        cluster.change(
                1,
                new Step.Promote(4),
                new Step.Promote(5),
                new Step.Promote(6),
                new Step.Remove(1),
                new Step.Remove(2),
                new Step.Remove(3));
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(3));
        long leader = onlyLeader(cluster, 4, 5, 6);
        cluster.propose(leader, "after");
        for (long id = 4; id <= 6; id++) {
            assertThat(cluster.server(id).configuration().voters()).containsExactly(4L, 5L, 6L);
            assertThat(cluster.commands(id)).containsExactly("before", "after");
        }
        assertThat(cluster.commands(1)).containsExactly("before");
    }

    @Test
    void jointConfigurationNeedsBothMajorities() {
        var cluster = Cluster.of(3);
        cluster.startNewServers(4, 5);
        cluster.elect(1);
        cluster.isolate(1L, 2L, 3L); // the new voters do not answer
        var change = MembershipChange.of(
                new Step.AddVoter(4, "4"), new Step.AddVoter(5, "5"), new Step.Remove(2), new Step.Remove(3));
        cluster.change(1, change.forced());
        assertThat(cluster.server(1).configuration().isJoint()).isTrue();
        cluster.propose(1, "x");
        assertThat(cluster.server(1).log().commitIndex()).as(UNSAFE).isLessThanOrEqualTo(1);
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(1); // all of C_old is not enough
        cluster.heal();
        cluster.advance(Duration.ofMillis(100), 1);
        assertThat(cluster.server(1).log().commitIndex()).isGreaterThan(2);
        assertThat(cluster.server(1).configuration().voters()).containsExactly(1L, 4L, 5L);
    }

    @Test
    void majorityOfTheNewVotersAloneCommitsNothing() { // P 6
        var cluster = Cluster.of(3);
        cluster.startNewServers(4, 5);
        cluster.elect(1);
        cluster.isolate(2L, 3L); // the old voters do not answer
        var change = MembershipChange.of(
                new Step.AddVoter(4, "4"), new Step.AddVoter(5, "5"), new Step.Remove(2), new Step.Remove(3));
        cluster.change(1, change.forced());

        assertThat(cluster.server(4).configuration().isJoint()).isTrue();
        assertThat(cluster.server(1).log().commitIndex()).as(UNSAFE).isLessThanOrEqualTo(1);
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(1);
    }

    @Test
    void candidateInAJointConfigurationNeedsTheVotesOfBothMajorities() { // P 6
        var joint = Configuration.of(1L, 4L, 5L).jointWith(Configuration.of(1L, 2L, 3L));
        Solo server = Solo.started(3, PersistentState.EMPTY);
        var entries = List.of(LogEntry.configuration(1, 1, 0, 0, joint));
        server.receive(new AppendEntries(2, 1, 1, LogPosition.ORIGIN, entries, 0, 0));
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        for (long voter : List.of(1L, 4L, 5L)) {
            server.receive(new RequestVoteResponse(voter, 1, 2, true));
        }
        assertThat(server.raft().role()).as(UNSAFE).isNotEqualTo(RoleName.LEADER);
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
        server.receive(new RequestVoteResponse(2, 1, 2, true));
        assertThat(server.raft().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void preCandidateInAJointConfigurationNeedsThePromisesOfBothMajorities() { // P 6, D 9.6
        var joint = Configuration.of(1L, 4L, 5L).jointWith(Configuration.of(1L, 2L, 3L));
        Solo server = Solo.follower();
        var entries = List.of(LogEntry.configuration(1, 1, 0, 0, joint));
        server.receive(new AppendEntries(2, 1, 1, LogPosition.ORIGIN, entries, 0, 0));
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(3));
        for (long voter : List.of(1L, 4L, 5L)) {
            server.receive(new PreVoteResponse(voter, 1, 1, true));
        }
        assertThat(server.raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
        server.receive(new PreVoteResponse(2, 1, 1, true));
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void truncationUndoesAllConfigurationsAmongTheDeletedEntries() { // P 6
        var old = Configuration.of(1L, 2L, 3L);
        var target = Configuration.of(1L, 2L);
        Solo server = Solo.follower();
        var entries = List.of(
                LogEntry.configuration(1, 1, 0, 0, target.jointWith(old)), LogEntry.configuration(2, 1, 0, 0, target));
        server.receive(new AppendEntries(2, 1, 1, LogPosition.ORIGIN, entries, 0, 0));
        server.receive(new AppendEntries(3, 1, 2, LogPosition.ORIGIN, List.of(Solo.entry(1, 2)), 0, 0));
        assertThat(server.raft().configuration()).isEqualTo(old);
    }

    @Test
    void configurationIsInForceAsSoonAsItIsInTheLog() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.beginChange(1, MembershipChange.of(new Step.Remove(3)));
        assertThat(cluster.server(1).configuration().isJoint()).isTrue();
        cluster.settleUntil(() -> cluster.server(2).configuration().isJoint());
        assertThat(cluster.server(2).log().commitIndex()).isEqualTo(1);
        cluster.settle();
        assertThat(cluster.server(2).configuration()).isEqualTo(Configuration.of(1L, 2L));
    }

    @Test
    void entryThatCompletesAChangeNamesTheRequest() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.give(2, new Input.MembershipChangeRequested(77, MembershipChange.of(new Step.Remove(3))));
        cluster.settle();
        assertThat(cluster.configurationEntries(2))
                .extracting(LogEntry::proposer, LogEntry::proposal)
                .containsExactly(
                        tuple(0L, 0L), // the first
                        tuple(0L, 0L), // joint
                        tuple(2L, 77L));
    }

    @Test
    void leaderMayBeLostAtAnyPointOfAChange() { // stuck-joint
        int points = 0;
        for (int delivered = 0; ; delivered++) {
            var cluster = Cluster.of(3);
            cluster.startNewServers(4);
            cluster.elect(1);
            cluster.change(1, new Step.AddLearner(4, "4"));
            cluster.run(Cluster.ELECTION_TIMEOUT);
            cluster.beginChange(1, MembershipChange.of(new Step.Promote(4), new Step.Remove(3)));
            int target = delivered;
            var count = new int[1];
            cluster.settleUntil(() -> count[0]++ == target);
            boolean complete = cluster.onTheWay().isEmpty();
            points++;

            cluster.loseMessages();
            cluster.isolate(1L);
            cluster.run(Duration.ofSeconds(10));
            long leader = onlyLeader(cluster, 2, 3, 4);
            assertThat(cluster.server(leader).configuration().isJoint()).isFalse();

            cluster.heal();
            cluster.restart(1);
            cluster.run(Duration.ofSeconds(10));
            leader = onlyLeader(cluster, 1, 2, 3, 4);
            cluster.propose(leader, "x");
            Configuration configuration = cluster.server(leader).configuration();
            assertThat(configuration.voters()).isIn(List.of(1L, 2L, 3L), List.of(1L, 2L, 4L));
            for (long member : configuration.members()) {
                assertThat(cluster.commands(member)).containsExactly("x");
                assertThat(cluster.server(member).configuration()).isEqualTo(configuration);
            }
            if (complete) {
                break;
            }
        }
        assertThat(points).isGreaterThan(10);
    }

    @Test
    void configurationIsUndoneWithItsEntry() { // config-survives-truncation
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.change(1, new Step.Remove(3));
        assertThat(cluster.server(1).configuration().isJoint()).isTrue();
        cluster.elect(2);
        cluster.heal();
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertThat(cluster.server(1).configuration()).isEqualTo(Configuration.of(1L, 2L, 3L));
        assertApplied(cluster.rules(), Rule.APPEND_ENTRIES_3);
    }

    // The leader, and those who leave.

    @Test
    void leaderThatLeavesLeadsUntilTheOthersHaveCommittedAndNamesASuccessor() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.change(1, new Step.Remove(1));
        assertApplied(cluster.rules(), Rule.LEAVE_CLUSTER);
        assertThat(cluster.server(1).isLeader()).isFalse();
        long leader = onlyLeader(cluster, 2, 3); // without waiting for an election timeout
        assertThat(cluster.server(leader).currentTerm()).isEqualTo(2);
        assertThat(cluster.server(leader).configuration()).isEqualTo(Configuration.of(2L, 3L));
    }

    @Test
    void leaderThatLeavesDoesNotCountItself() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.beginChange(1, MembershipChange.of(new Step.Remove(1)));
        cluster.settleUntil(() -> !cluster.server(1).configuration().contains(1));
        long commitIndex = cluster.server(1).log().commitIndex();
        cluster.isolate(1L, 2L); // with server 2 it would be two of three
        cluster.settle();
        assertThat(cluster.server(1).isLeader()).isTrue();
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(commitIndex);
    }

    @Test
    void serverThatIsNotInItsLatestConfigurationStillStandsUntilThatIsCommitted() { // D 4.2.2
        var cluster = Cluster.of(2);
        cluster.startNewServers(3);
        cluster.elect(1);
        cluster.change(1, new Step.AddLearner(3, "3"));
        cluster.run(Cluster.ELECTION_TIMEOUT);
        cluster.beginChange(1, MembershipChange.of(new Step.Promote(3), new Step.Remove(1)));
        cluster.settleUntil(() -> !cluster.server(1).configuration().contains(1));
        cluster.loseMessages(); // C_new is on server 1 alone: its log is the longest, and 2 needs its vote
        cluster.restart(1);
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.server(2).configuration().isJoint()).isFalse();
        assertThat(cluster.server(2).configuration().voters()).containsExactly(2L, 3L);
        onlyLeader(cluster, 2, 3);
        assertThat(cluster.server(1).role()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void serverThatLeavesIsToldSoAndIsQuietFromThenOn() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.change(1, new Step.Remove(3));
        cluster.forgetDelivered();
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.server(3).role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(cluster.delivered(Message.class)).noneMatch(m -> m.from() == 3 || m.to() == 3);
    }

    @Test
    void removedServerThatDoesNotKnowDisturbsNobody() { // P 6, end; D 4.2.3
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.change(1, new Step.Remove(3));
        cluster.heal();
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.delivered(PreVote.class)).anyMatch(request -> request.from() == 3);
        assertThat(cluster.server(1).isLeader()).isTrue();
        assertThat(cluster.server(1).currentTerm()).isEqualTo(1);
    }

    @Test
    void whatComesLateForAServerThatHasLeftIsOfNoInterest() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.change(1, new Step.Remove(3));
        var raft = cluster.server(1);
        cluster.give(1, new Input.MessageReceived(new AppendEntriesResponse.Accepted(3, 1, 1, 0, 2)));
        cluster.give(
                1, new Input.MessageReceived(new AppendEntriesResponse.Rejected(3, 1, 1, 0, 1, LogPosition.ORIGIN)));
        cluster.give(1, new Input.EntriesRead(new Effects.ReadEntries(3, 1, 1, 1, 1), List.of()));
        var snapshot = new SnapshotMetadata(new LogPosition(1, 1), Configuration.of(1L, 2L, 3L));
        cluster.give(1, new Input.SnapshotTransferEnded(new InstallSnapshot(1, 3, 1, snapshot)));
        cluster.transfer(1, 3);
        assertThat(raft.isHandingOver()).isFalse();
        assertThat(raft.progress()).extracting(PeerProgress::server).containsExactly(2L);
    }

    /** The one of these servers that leads. */
    private static long onlyLeader(Cluster cluster, long... ids) {
        var leaders = new ArrayList<Long>();
        for (long id : ids) {
            if (cluster.server(id).isLeader()) {
                leaders.add(id);
            }
        }
        assertThat(leaders).hasSize(1);
        return leaders.getFirst();
    }
}
