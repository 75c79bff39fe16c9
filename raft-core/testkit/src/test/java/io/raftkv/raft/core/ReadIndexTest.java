package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Reads without writing the log: D 6.4. */
class ReadIndexTest {

    @Test
    void leaderServesReadsOnceAMajorityHasConfirmedIt() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.propose(1, "x");
        cluster.give(1, new Input.ReadRequested(7));
        assertThat(cluster.grantedReads(1)).isEmpty();
        cluster.settle();
        assertThat(cluster.grantedReads(1)).containsExactly(new Effects.GrantedRead(7, 2));
    }

    @Test
    void leaderThatIsCutOffServesNothing() { // stale read at a deposed leader
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.give(1, new Input.ReadRequested(7));
        cluster.settle();
        assertThat(cluster.grantedReads(1)).isEmpty();
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(cluster.refusals(1)).containsExactly(new Effects.Refused.ReadRefused(7, Refusal.NOT_LEADER));
    }

    @Test
    void newLeaderServesNothingBeforeItHasCommittedInItsTerm() { // readindex-before-own-commit
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.propose(1, "x");
        cluster.advance(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        var raft = cluster.server(2);
        cluster.give(2, new Input.Tick());
        while (!raft.isLeader()) {
            var message = cluster.takeOldest();
            cluster.give(message.to(), new Input.MessageReceived(message));
        }
        cluster.give(2, new Input.ReadRequested(7));
        assertThat(cluster.grantedReads(2)).as(UNSAFE).isEmpty();
        cluster.settle();
        assertThat(cluster.grantedReads(2)).singleElement().satisfies(read -> {
            assertThat(read.readIndex()).isEqualTo(3); // its no-op, not the 2 that it knew of before
        });
    }

    @Test
    void singleServerWaitsForACommitInItsTermToo() { // commit-index-lost-at-restart
        var cluster = Cluster.of(1);
        cluster.give(1, new Input.ReadRequested(7));
        assertThat(cluster.refusals(1)).hasSize(1);
        cluster.elect(1);
        cluster.give(1, new Input.ReadRequested(8));
        assertThat(cluster.grantedReads(1)).containsExactly(new Effects.GrantedRead(8, 1));
    }

    @Test
    void readsThatWaitShareOneRoundAndARoundUnderWayTakesNoMore() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.forgetDelivered();
        cluster.give(1, new Input.ReadRequested(1));
        cluster.give(1, new Input.ReadRequested(2));
        cluster.give(1, new Input.ReadRequested(3));
        assertThat(cluster.onTheWay()).hasSize(2); // round 1, for read 1
        cluster.settle();
        assertThat(cluster.grantedReads(1))
                .extracting(Effects.GrantedRead::readId)
                .containsExactly(1L, 2L, 3L);
        assertThat(cluster.delivered(AppendEntries.class)).hasSize(4); // and round 2, for reads 2 and 3
    }

    @Test
    void nextRoundBeginsWithTheAnswerThatEndsTheLastOne() { // D 6.4
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.give(new Input.ReadRequested(1));
        leader.give(new Input.ReadRequested(2));
        assertThat(Solo.sent(leader.receive(new AppendEntriesResponse.Accepted(2, 1, 1, 1, 1))))
                .extracting(message -> ((AppendEntries) message).round())
                .containsExactly(2L, 2L);
    }

    @Test
    void leaderServesReadsWhileLaterEntriesAreUncommitted() { // D 6.4
        Solo leader = Solo.leader();
        leader.acknowledge(1, 1);
        leader.acknowledge(2, 1);
        leader.propose();
        leader.give(new Input.ReadRequested(7));
        assertThat(leader.receive(new AppendEntriesResponse.Accepted(2, 1, 1, 1, 1))
                        .grantedReads())
                .containsExactly(new Effects.GrantedRead(7, 1));
    }

    @Test
    void leaderThatStepsDownAlsoRefusesTheReadsThatWaitForARound() { // D 6.4
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.give(1, new Input.ReadRequested(7));
        cluster.give(1, new Input.ReadRequested(8));
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(cluster.refusals(1))
                .containsExactlyInAnyOrder(
                        new Effects.Refused.ReadRefused(7, Refusal.NOT_LEADER),
                        new Effects.Refused.ReadRefused(8, Refusal.NOT_LEADER));
    }

    @Test
    void followerAsksTheLeader() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.propose(1, "x");
        cluster.give(2, new Input.ReadRequested(7));
        cluster.settle();
        assertThat(cluster.grantedReads(2)).containsExactly(new Effects.GrantedRead(7, 2));
    }

    @Test
    void followerThatIsAMajorityWithTheLeaderNeedsNoRound() {
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.propose();
        assertThat(Solo.sent(leader.receive(new ForwardedRead(2, 1, 1, 7))))
                .containsExactly(new ForwardedReadResponse.Granted(1, 2, 1, 7, 1));
    }

    @Test
    void followerLearnsTheCommitIndexOfItsReadEvenWhileEntriesAreInFlight() {
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.acknowledge(3, 1);
        leader.propose();
        leader.commitAll(); // entry 2 is still in flight to server 3
        assertThat(Solo.sent(leader.receive(new ForwardedRead(3, 1, 1, 7))))
                .containsExactly(
                        new AppendEntries(1, 3, 1, new LogPosition(2, 1), List.of(), 2, 0),
                        new ForwardedReadResponse.Granted(1, 3, 1, 7, 2));
        assertThat(Solo.sent(leader.receive(new ForwardedRead(3, 1, 1, 8))))
                .containsExactly(new ForwardedReadResponse.Granted(1, 3, 1, 8, 2));
    }

    @Test
    void followerConfirmsAReadOnlyWithBothMajoritiesOfAJointConfiguration() {
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.acknowledge(3, 1);
        // From 1, 2, 3 to 1, 3, 4.
        leader.change(new MembershipChange.Step.Remove(2), new MembershipChange.Step.AddVoter(4, ""));
        assertAsksForConfirmation(leader.receive(new ForwardedRead(2, 1, 1, 7)));
        assertThat(Solo.sent(leader.receive(new ForwardedRead(4, 1, 1, 8)))).isEmpty();
        assertThat(Solo.sent(leader.receive(new ForwardedRead(3, 1, 1, 9))))
                .containsExactly(new ForwardedReadResponse.Granted(1, 3, 1, 9, 1));
    }

    @Test
    void followerAmongFourOrMoreVotersNeedsARound() {
        for (int voters : List.of(4, 5)) {
            Solo leader = Solo.leader(voters, config -> config);
            leader.commitAll();
            leader.acknowledge(3, 1);
            assertAsksForConfirmation(leader.receive(new ForwardedRead(2, 1, 1, 7)));
        }
    }

    @Test
    void serverWithoutAVoteConfirmsNoRead() {
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.change(new MembershipChange.Step.AddLearner(4, ""));
        assertAsksForConfirmation(leader.receive(new ForwardedRead(4, 1, 1, 7)));
    }

    @Test
    void learnersDoNotCountInARound() { // D 6.4
        Solo leader = Solo.leader();
        for (long learner : List.of(4L, 5L)) {
            leader.commitAll();
            leader.change(new MembershipChange.Step.AddLearner(learner, ""));
        }
        leader.commitAll();
        assertThat(leader.raft().configuration().learners()).containsExactly(4L, 5L);
        assertThat(readConfirmedBy(leader, 4, 5)).as(UNSAFE).isEmpty();
    }

    @Test
    void roundNeedsBothMajoritiesOfAJointConfiguration() { // D 6.4, P 6
        assertThat(readConfirmedBy(replacingBothFollowers(), 4, 5)).as(UNSAFE).isEmpty();
        assertThat(readConfirmedBy(replacingBothFollowers(), 2, 3)).as(UNSAFE).isEmpty();
    }

    /** A leader in the joint configuration from 1, 2, 3 to 1, 4, 5. */
    private static Solo replacingBothFollowers() {
        Solo leader = Solo.leader();
        leader.commitAll();
        var steps = List.<MembershipChange.Step>of(
                new MembershipChange.Step.Remove(2),
                new MembershipChange.Step.Remove(3),
                new MembershipChange.Step.AddVoter(4, ""),
                new MembershipChange.Step.AddVoter(5, ""));
        leader.give(
                new Input.MembershipChangeRequested(1, new MembershipChange(steps, MembershipChange.Safety.FORCED)));
        assertThat(leader.raft().configuration().isJoint()).isTrue();
        return leader;
    }

    /** The reads that a leader serves when these servers have confirmed its first round, but have no new entries. */
    private static List<Effects.GrantedRead> readConfirmedBy(Solo leader, long... servers) {
        var served = new ArrayList<>(leader.give(new Input.ReadRequested(7)).grantedReads());
        for (long server : servers) {
            served.addAll(leader.receive(new AppendEntriesResponse.Accepted(server, 1, 1, 1, 0))
                    .grantedReads());
        }
        return served;
    }

    @Test
    void leaderServesReadsAfterItHasCompactedAllThatIsCommitted() { // D 6.4
        Solo leader = Solo.leader();
        leader.commitAll();
        leader.compact(1);
        assertThat(readConfirmedBy(leader, 2)).containsExactly(new Effects.GrantedRead(7, 1));
    }

    @Test
    void followerConfirmsNoReadOfALeaderThatHasNotCommittedInItsTerm() { // readindex-before-own-commit
        Solo leader = Solo.leader(1);
        assertThat(Solo.sent(leader.receive(new ForwardedRead(2, 1, 2, 7))))
                .doesNotHaveAnyElementsOfTypes(ForwardedReadResponse.class);
    }

    @Test
    void requestFromAnEarlierTermConfirmsNoRead() {
        Solo leader = Solo.leader(1);
        leader.commitAll();
        assertThat(Solo.sent(leader.receive(new ForwardedRead(2, 1, 1, 7))))
                .containsExactly(new ForwardedReadResponse.Refused(1, 2, 2, 7));
    }

    private static void assertAsksForConfirmation(Effects effects) {
        assertThat(Solo.sent(effects)).as(UNSAFE).doesNotHaveAnyElementsOfTypes(ForwardedReadResponse.Granted.class);
        assertThat(Solo.sent(effects)).isNotEmpty().hasOnlyElementsOfType(AppendEntries.class);
    }

    @Test
    void followerThatAsksAServerThatLeadsNoMoreIsToldSo() { // readindex-dropped-silently
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        cluster.heal();
        cluster.give(1, new Input.MessageReceived(new ForwardedRead(2, 1, 1, 7)));
        assertThat(cluster.onTheWay())
                .contains(new ForwardedReadResponse.Refused(
                        1, 2, cluster.server(1).currentTerm(), 7));
    }

    @Test
    void answerToOneAttemptDoesNotServeAnother() { // readindex-retry-reused
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.give(2, new Input.ReadRequested(7));
        cluster.give(2, new Input.ReadRequested(8));
        cluster.settle();
        assertThat(cluster.grantedReads(2))
                .extracting(Effects.GrantedRead::readId)
                .containsExactly(7L, 8L);
    }

    @Test
    void serverWithoutALeaderRefusesAtOnce() {
        var cluster = Cluster.of(3);
        cluster.give(2, new Input.ReadRequested(7));
        assertThat(cluster.refusals(2)).isEqualTo(List.of(new Effects.Refused.ReadRefused(7, Refusal.NOT_LEADER)));
    }
}
