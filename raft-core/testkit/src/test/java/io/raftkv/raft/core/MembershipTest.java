package io.raftkv.raft.core;

import static io.raftkv.raft.core.AppliedRules.assertApplied;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.MembershipChange.Step;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** New servers, and which changes of the members are refused: P 6 and D 4. */
class MembershipTest {

    // New servers.

    @Test
    void serverThatWaitsToBeAddedIsQuiet() {
        var cluster = Cluster.of(1);
        cluster.startNewServers(2);
        cluster.elect(1);
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.server(2).role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(cluster.delivered(Message.class)).noneMatch(m -> m.from() == 2);
    }

    @Test
    void serverThatJoinsBecomesAVoterWhenItHasCaughtUp() { // D 4.2.1
        var cluster = Cluster.of(1);
        cluster.startNewServers(2);
        cluster.elect(1);
        cluster.propose(1, "x");
        cluster.isolate(1L);
        cluster.change(1, new Step.Join(2, "2"));
        cluster.propose(1, "y"); // needs nobody else
        assertThat(cluster.server(1).configuration().joining()).containsExactly(2L);
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(4);
        cluster.heal();
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertApplied(cluster.rules(), Rule.KEEP_VOTERS, Rule.CAUGHT_UP);
        assertThat(cluster.server(2).configuration().voters()).containsExactly(1L, 2L);
        assertThat(cluster.commands(2)).containsExactly("x", "y");
    }

    @Test
    void serversThatJoinTogetherBecomeVotersOneAfterTheOther() {
        var cluster = Cluster.of(1);
        cluster.startNewServers(2, 3);
        cluster.elect(1);
        cluster.change(1, new Step.Join(2, "2"), new Step.Join(3, "3"));
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertThat(cluster.server(3).configuration().voters()).containsExactly(1L, 2L, 3L);
        assertThat(cluster.configurationEntries(1)).hasSize(6); // the first, the joining, and two each
    }

    @Test
    void newLeaderGoesOnWaitingForThoseWhoJoin() {
        var cluster = Cluster.of(3);
        cluster.startNewServers(4);
        cluster.elect(1);
        cluster.isolate(4L);
        cluster.change(1, new Step.Join(4, "4"));
        cluster.elect(2);
        cluster.heal();
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertThat(cluster.server(4).configuration().voters()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void serverThatIsTooSlowIsNotPromoted() {
        var cluster = Cluster.of(1);
        cluster.startNewServers(2);
        cluster.elect(1);
        cluster.isolate(2L);
        cluster.change(1, new Step.Join(2, "2"));
        cluster.advance(Cluster.ELECTION_TIMEOUT);
        cluster.heal();
        cluster.advance(Duration.ZERO, 1); // the first round takes as long as an election timeout
        assertThat(cluster.server(2).log().lastIndex()).isEqualTo(2);
        assertThat(cluster.server(1).configuration().voters()).containsExactly(1L);
        cluster.advance(Duration.ofMillis(100), 1); // the next does not
        assertThat(cluster.server(1).configuration().voters()).containsExactly(1L, 2L);
    }

    @Test
    void learnerCountsForNothingAndStaysOneUntilItIsPromoted() {
        var cluster = Cluster.of(1);
        cluster.startNewServers(2);
        cluster.elect(1);
        cluster.change(1, new Step.AddLearner(2, "2"));
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(5));
        cluster.propose(1, "x");
        assertThat(cluster.commands(2)).containsExactly("x");
        assertThat(cluster.server(1).configuration().learners()).containsExactly(2L);
        cluster.isolate(2L);
        cluster.propose(1, "y");
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(4);
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.server(2).role()).isEqualTo(RoleName.FOLLOWER);
        cluster.heal();
        cluster.run(Cluster.ELECTION_TIMEOUT);
        cluster.change(1, new Step.Promote(2));
        assertThat(cluster.server(2).configuration().voters()).containsExactly(1L, 2L);
    }

    @Test
    void newVoterThatDoesNotKnowItIsOneVotes() {
        var cluster = Cluster.of(1);
        cluster.startNewServers(2);
        cluster.give(
                2,
                new Input.MessageReceived(
                        new RequestVote(1, 2, 5, new LogPosition(3, 4), RequestVote.Reason.ELECTION_TIMEOUT)));
        assertThat(cluster.onTheWay()).containsExactly(new RequestVoteResponse(2, 1, 5, true));
    }

    @Test
    void deadServerIsReplacedInOneChange() {
        var cluster = Cluster.of(3);
        cluster.startNewServers(4);
        cluster.elect(1);
        cluster.propose(1, "x");
        cluster.isolate(3L);
        cluster.run(Cluster.ELECTION_TIMEOUT);
        cluster.change(1, new Step.Remove(3), new Step.AddVoter(4, "4"));
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertThat(cluster.server(4).configuration().voters()).containsExactly(1L, 2L, 4L);
        assertThat(cluster.commands(4)).containsExactly("x");
    }

    @Test
    void serverIsFoundElsewhereFromOneEntryOn() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.change(1, new Step.Move(3, "elsewhere:1"));
        assertThat(cluster.server(2).configuration().addresses()).containsEntry(3L, "elsewhere:1");
        assertThat(cluster.rules()).doesNotContain(Rule.ENTER_JOINT);
    }

    @Test
    void membersAreKnownAfterARestart() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.change(1, new Step.Remove(3));
        cluster.restart(2);
        assertThat(cluster.server(2).configuration()).isEqualTo(Configuration.of(1L, 2L));
    }

    // What is refused.

    @Test
    void oneChangeAtATime() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.change(1, new Step.Remove(3));
        assertRefused(cluster, 1, Refusal.CHANGE_IN_PROGRESS, MembershipChange.of(new Step.Remove(2)));
    }

    @Test
    void newLeaderChangesNothingBeforeItHasCommittedInItsTerm() { // single-server-change
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.beginCampaign(2);
        cluster.settleUntil(() -> cluster.server(2).isLeader());
        assertRefused(cluster, 2, Refusal.LEADER_NOT_READY, MembershipChange.of(new Step.Remove(3)));
    }

    @Test
    void responsesThatCommitNothingDoNotLetANewLeaderChangeTheMembers() { // single-server-change
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.beginCampaign(2);
        cluster.settleUntil(() -> cluster.server(2).isLeader());
        long term = cluster.server(2).currentTerm();
        cluster.lose(message -> message instanceof AppendEntries);
        cluster.give(2, new Input.MessageReceived(new AppendEntriesResponse.Accepted(1, 2, term, 0, 1)));
        assertRefused(cluster, 2, Refusal.LEADER_NOT_READY, MembershipChange.of(new Step.Remove(3)));
    }

    @Test
    void changeThatDoesNotFitIsRefused() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        assertRefused(cluster, 1, Refusal.IMPOSSIBLE_CHANGE, MembershipChange.of(new Step.Remove(9)));
        assertRefused(cluster, 1, Refusal.IMPOSSIBLE_CHANGE, MembershipChange.of(new Step.AddVoter(2, "2")));
        assertRefused(cluster, 1, Refusal.IMPOSSIBLE_CHANGE, MembershipChange.of(new Step.Promote(2)));
    }

    @Test
    void changeThatTooFewLivingServersWouldSurviveIsRefusedUnlessItIsForced() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        var change = MembershipChange.of(new Step.Remove(2)); // server 1 and the dead one would be left
        assertRefused(cluster, 1, Refusal.QUORUM_WOULD_BE_LOST, change);
        cluster.change(1, change.forced());
        assertThat(cluster.server(1).configuration().isJoint()).isTrue();
    }

    @Test
    void newLeaderGivesTheOthersTimeToAnswerBeforeItJudgesWhoLives() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.transfer(1, 2);
        var change = MembershipChange.of(new Step.Remove(1)); // server 2 and the dead one would be left
        assertRefused(cluster, 2, Refusal.LEADER_NOT_READY, change);
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        assertRefused(cluster, 2, Refusal.QUORUM_WOULD_BE_LOST, change);
    }

    @Test
    void learnerIsNotPromotedBeforeItHasCaughtUpUnlessItIsForced() {
        var cluster = Cluster.of(3);
        cluster.startNewServers(4);
        cluster.elect(1);
        cluster.isolate(4L);
        cluster.change(1, new Step.AddLearner(4, "4"));
        var promotion = MembershipChange.of(new Step.Promote(4));
        assertRefused(cluster, 1, Refusal.LEARNER_NOT_READY, promotion);
        cluster.change(1, promotion.forced());
        assertThat(cluster.server(1).configuration().voters()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void learnerThatHasCaughtUpCountsAsSuchForOneElectionTimeout() { // D 4.2.1
        var catchUp = new CatchUp(5, 0);
        catchUp.observe(5, 6, 10, 1000);
        assertThat(catchUp.isCaughtUp(1009, 1000)).isTrue();
        assertThat(catchUp.isCaughtUp(1010, 1000)).isFalse();
    }

    @Test
    void anotherChangeDoesNotUndoALearnersProgress() {
        var cluster = withSilentLearnerThatHasCaughtUp();
        cluster.change(1, new Step.Move(3, "elsewhere:1"));
        cluster.change(1, new Step.Promote(4));
        assertThat(cluster.server(1).configuration().voters()).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void learnerThatIsRemovedAndAddedAgainMustCatchUpAgain() {
        var cluster = withSilentLearnerThatHasCaughtUp();
        cluster.change(1, new Step.Remove(4));
        cluster.change(1, new Step.AddLearner(4, "4"));
        assertRefused(cluster, 1, Refusal.LEARNER_NOT_READY, MembershipChange.of(new Step.Promote(4)));
    }

    private static Cluster withSilentLearnerThatHasCaughtUp() {
        var cluster = Cluster.of(3);
        cluster.startNewServers(4);
        cluster.elect(1);
        cluster.change(1, new Step.AddLearner(4, "4"));
        cluster.isolate(4L);
        return cluster;
    }

    @Test
    void joiningServerThatCannotKeepUpStaysALearner() { // D 4.2.1: a bounded number of rounds
        Solo leader = Solo.leader();
        for (long server = 1; server <= 3; server++) {
            leader.acknowledge(server, 1);
        }
        leader.change(new Step.Join(4, "4"));
        for (int round = 1; round <= 10; round++) {
            assertThat(leader.raft().configuration().joining()).containsExactly(4L);
            leader.passUnderSlowRound();
            leader.acknowledge(4, leader.raft().log().lastIndex());
        }
        assertThat(leader.raft().configuration().joining()).isEmpty();
        assertThat(leader.raft().configuration().learners()).containsExactly(4L);
        assertThat(leader.raft().configuration().voters()).containsExactly(1L, 2L, 3L);
        assertThat(leader.raft().configuration().addresses()).containsEntry(4L, "4");
    }

    @Test
    void leaderThatHandsOverChangesNothing() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.transfer(1, 2);
        assertRefused(cluster, 1, Refusal.LEADERSHIP_TRANSFER, MembershipChange.of(new Step.Remove(3)));
    }

    @Test
    void followerForwardsAChangeAndIsToldWhenItIsRefused() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        assertRefused(cluster, 2, Refusal.IMPOSSIBLE_CHANGE, MembershipChange.of(new Step.Remove(9)));
    }

    @Test
    void serverWithoutALeaderRefusesAtOnce() {
        var cluster = Cluster.of(3);
        assertRefused(cluster, 2, Refusal.NOT_LEADER, MembershipChange.of(new Step.Remove(3)));
    }

    @Test
    void forwardedChangeThatArrivesTwiceIsDoneOnce() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        var forwarded = new ForwardedChange(2, 1, 1, 7, MembershipChange.of(new Step.AddLearner(4, "4")));
        cluster.give(1, new Input.MessageReceived(forwarded));
        cluster.settle();
        cluster.change(1, new Step.Remove(4));
        cluster.give(1, new Input.MessageReceived(forwarded)); // would add it again
        cluster.settle();
        assertThat(cluster.server(1).configuration()).isEqualTo(Configuration.of(1L, 2L, 3L));
    }

    private static void assertRefused(Cluster cluster, long id, Refusal refusal, MembershipChange change) {
        int before = cluster.refusals(id).size();
        cluster.change(id, change);
        assertThat(cluster.refusals(id)).hasSize(before + 1);
        assertThat(((Effects.Refused.ProposalRefused) cluster.refusals(id).getLast()).refusal())
                .isEqualTo(refusal);
    }
}
