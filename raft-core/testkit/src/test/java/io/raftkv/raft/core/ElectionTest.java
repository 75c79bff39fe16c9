package io.raftkv.raft.core;

import static io.raftkv.raft.core.AppliedRules.assertApplied;
import static io.raftkv.raft.core.AppliedRules.assertNotApplied;
import static io.raftkv.raft.core.Safety.UNSAFE;
import static io.raftkv.raft.core.Solo.sent;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Elections: P 5.2, 5.4.1, D 4.2.3, 6.2, 9.6. */
class ElectionTest {

    @Test
    void serverThatHearsNoLeaderForAnElectionTimeoutIsElectedByTheMajority() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        assertThat(cluster.server(1).currentTerm()).isEqualTo(1);
        assertThat(cluster.server(2).leader()).isEqualTo(1);
        assertThat(cluster.server(3).leader()).isEqualTo(1);
    }

    @Test
    void singleServerElectsItself() {
        var cluster = Cluster.of(1);
        cluster.elect(1);
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(1);
    }

    @Test
    void serverVotesOnceInATerm() {
        var voter = Cluster.of(3);
        voter.give(1, received(new RequestVote(2, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT)));
        voter.give(1, received(new RequestVote(3, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT)));
        assertThat(voter.onTheWay())
                .containsExactly(new RequestVoteResponse(1, 2, 5, true), new RequestVoteResponse(1, 3, 5, false));
        assertThat(voter.server(1).votedFor()).isEqualTo(2);
    }

    @Test
    void voteIsGivenAgainToTheSameCandidateWhoseAnswerWasLost() {
        var voter = Cluster.of(3);
        voter.give(1, received(new RequestVote(2, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT)));
        voter.give(1, received(new RequestVote(2, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT)));
        assertThat(voter.onTheWay()).allMatch(m -> ((RequestVoteResponse) m).voteGranted());
    }

    @Test
    void voteIsAnsweredOnlyWhenItIsDurable() {
        var effects =
                step(follower(), new RequestVote(2, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT));
        assertThat(effects.messages()).as(UNSAFE).doesNotContain(new RequestVoteResponse(1, 2, 5, true));
        assertThat(effects.writes()).endsWith(new Effects.Write.TermAndVote(5, 2));
        assertThat(effects.messages()).isEmpty();
        assertThat(effects.messagesWhenDurable()).containsExactly(new RequestVoteResponse(1, 2, 5, true));
    }

    @Test
    void candidateAsksForVotesOnlyWhenItsTermIsDurable() {
        var raft = follower();
        var effects = new Effects();
        raft.step(raft.nextDeadline(), new Input.Tick(), effects);
        step(raft, new PreVoteResponse(1, 1, 0, true));
        effects = step(raft, new PreVoteResponse(2, 1, 0, true));
        assertThat(effects.writes()).containsExactly(new Effects.Write.TermAndVote(1, 1));
        assertThat(effects.messages()).as(UNSAFE).doesNotHaveAnyElementsOfTypes(RequestVote.class);
        assertThat(effects.messages()).isEmpty();
        assertThat(effects.messagesWhenDurable())
                .filteredOn(RequestVote.class::isInstance)
                .hasSize(2);
    }

    @Test
    void candidateWithAnOlderLogGetsNoVote() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.propose(1, "x"); // on servers 1 and 2 only
        cluster.heal();
        cluster.campaign(3);
        assertThat(cluster.server(3).isLeader()).isFalse();
        cluster.campaign(2);
        assertThat(cluster.server(2).isLeader()).isTrue();
    }

    @Test
    void laterTermBeatsLongerLog() {
        assertThat(new LogPosition(1, 2).isAtLeastAsUpToDateAs(new LogPosition(9, 1)))
                .isTrue();
        assertThat(new LogPosition(9, 1).isAtLeastAsUpToDateAs(new LogPosition(1, 2)))
                .isFalse();
        assertThat(new LogPosition(3, 2).isAtLeastAsUpToDateAs(new LogPosition(3, 2)))
                .isTrue();
        assertThat(new LogPosition(2, 2).isAtLeastAsUpToDateAs(new LogPosition(3, 2)))
                .isFalse();
    }

    @Test
    void logIsNeverLongEnoughToMakeUpForAnEarlierTerm() { // P 5.4.1
        var longest = new LogPosition(Long.MAX_VALUE / 2, 1);
        assertThat(longest.isAtLeastAsUpToDateAs(new LogPosition(2, 2)))
                .as(UNSAFE)
                .isFalse();
    }

    @Test
    void logsAreComparedAlikeHoweverLargeTheirNumbersAre() { // P 5.4.1
        long large = 1L << 40;
        var last = new LogPosition(large, large);
        assertThat(last.isAtLeastAsUpToDateAs(new LogPosition(large, large))).isTrue();
        assertThat(last.isAtLeastAsUpToDateAs(new LogPosition(1, large))).isTrue();
        assertThat(last.isAtLeastAsUpToDateAs(new LogPosition(1, 1))).isTrue();
    }

    @Test
    void preVoteDoesNotRaiseAnybodysTerm() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        for (int i = 0; i < 5; i++) {
            cluster.advance(Cluster.ELECTION_TIMEOUT.multipliedBy(2), 3);
        }
        assertThat(cluster.server(3).currentTerm()).isEqualTo(1);
        assertThat(cluster.server(3).role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void preVoteIsRefusedToAServerWhoseLogIsBehind() { // D 9.6
        Solo voter = Solo.follower(1);
        voter.pass(Solo.ELECTION_TIMEOUT);
        assertThat(sent(voter.receive(new PreVote(3, 1, 1, LogPosition.ORIGIN))))
                .containsExactly(new PreVoteResponse(1, 3, 1, false));
    }

    /** Otherwise the only server that can win may never stand. */
    @Test
    void preVoteIsGrantedToAShorterLogOfALaterTerm() { // D 9.6, P 5.4.1
        Solo voter = Solo.follower(1, 1, 1);
        voter.pass(Solo.ELECTION_TIMEOUT);
        assertThat(sent(voter.receive(new PreVote(3, 1, 2, new LogPosition(2, 2)))))
                .filteredOn(PreVoteResponse.class::isInstance)
                .map(response -> ((PreVoteResponse) response).voteGranted())
                .containsExactly(true);
    }

    @Test
    void preVoteDoesNotUseUpTheVote() { // D 9.6
        Solo voter = Solo.follower();
        voter.receive(new PreVote(2, 1, 0, LogPosition.ORIGIN));
        assertThat(voter.raft().votedFor()).isZero();
    }

    @Test
    void preVoteIsRefusedWhileTheLeaderIsHeard() { // D 9.6
        var request = new PreVote(3, 1, 1, new LogPosition(1, 1));
        assertThat(sent(Solo.follower(1).receive(request))).containsExactly(request.denied(1));
    }

    @Test
    void preVoteThatIsRefusedDoesNotCount() { // D 9.6
        Solo server = Solo.follower();
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        server.receive(new PreVoteResponse(1, 1, 0, true));
        server.receive(new PreVoteResponse(2, 1, 0, false));
        assertThat(server.raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void preCandidateAsksAgainOnlyWhenItsTimeoutElapses() { // D 9.6
        Solo server = Solo.follower();
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(sent(server.pass(Solo.ELECTION_TIMEOUT.dividedBy(2)))).isEmpty();
        assertThat(sent(server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2))))
                .contains(new PreVote(1, 2, 0, LogPosition.ORIGIN));
    }

    @Test
    void preCandidateAsksAgainExactlyAtItsDeadline() { // D 9.6
        Solo server = Solo.follower();
        Duration waited = Solo.ELECTION_TIMEOUT.multipliedBy(2);
        server.pass(waited);
        Duration timeout = Duration.ofNanos(server.raft().nextDeadline()).minus(waited);
        assertThat(timeout).isGreaterThanOrEqualTo(Solo.ELECTION_TIMEOUT);
        assertThat(sent(server.pass(timeout.minusNanos(1)))).isEmpty();
        assertThat(sent(server.pass(Duration.ofNanos(1)))).contains(new PreVote(1, 2, 0, LogPosition.ORIGIN));
    }

    @Test
    void serverThatReturnsFromAPartitionDoesNotDisturbTheLeader() { // disruptive server, D 4.2.3 and 9.6
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.run(Duration.ofSeconds(10));
        cluster.heal();
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.server(1).isLeader()).isTrue();
        assertThat(cluster.server(1).currentTerm()).isEqualTo(1);
        assertThat(cluster.server(3).leader()).isEqualTo(1);
    }

    @Test
    void followerThatHearsItsLeaderVotesForNobodyElseWhateverTheTerm() { // D 4.2.3
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.give(
                2, received(new RequestVote(3, 2, 99, new LogPosition(99, 98), RequestVote.Reason.ELECTION_TIMEOUT)));
        assertThat(cluster.server(2).currentTerm()).isEqualTo(1);
        assertThat(cluster.server(2).votedFor()).isEqualTo(1);
    }

    @Test
    void leaderVotesForNobodyElseWhateverTheTerm() { // D 4.2.3
        Solo leader = Solo.leader();
        var request = new RequestVote(3, 1, 99, new LogPosition(99, 98), RequestVote.Reason.ELECTION_TIMEOUT);
        assertThat(sent(leader.receive(request))).containsExactly(request.denied(1));
        assertThat(leader.raft().isLeader()).isTrue();
    }

    @Test
    void newLeaderHasNothingToDoBeforeItsFirstHeartbeat() { // P 5.2
        Solo leader = Solo.leader();
        Duration elected = Solo.ELECTION_TIMEOUT.multipliedBy(3);
        assertThat(leader.raft().nextDeadline())
                .isEqualTo(
                        elected.plus(leader.raft().config().heartbeatInterval()).toNanos());
    }

    @Test
    void leaderThatHearsNoMajorityStepsDown() { // check-quorum, D 6.2
        var cluster = Cluster.of(5);
        cluster.elect(1);
        cluster.isolate(1L, 2L);
        cluster.run(Cluster.ELECTION_TIMEOUT.multipliedBy(2));
        assertThat(cluster.server(1).isLeader()).isFalse();
    }

    @Test
    void leaderWhoseFollowersHearItButAreNotHeardStepsDown() { // half-deaf leader
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.cut(2, 1);
        cluster.cut(3, 1);
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.server(1).isLeader()).isFalse();
        assertThat(List.of(cluster.server(2).isLeader(), cluster.server(3).isLeader()))
                .contains(true);
    }

    @Test
    void leaderWhoseOwnDiskIsSilentStepsDown() { // although the others can commit without it (D 10.2.1)
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.stallDisk(1);
        cluster.propose(1, "x");
        cluster.run(Duration.ofSeconds(5));
        assertApplied(cluster.rules(), Rule.LOSE_DISK);
        assertNotApplied(cluster.rules(), Rule.LOSE_QUORUM);
        assertThat(cluster.server(1).isLeader()).isFalse();
        assertThat(List.of(2L, 3L)).anyMatch(id -> cluster.server(id).isLeader());
        cluster.resumeDisk(1);
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertThat(cluster.commands(1)).isEqualTo(cluster.commands(2));
    }

    @Test
    void connectedMajorityElectsALeaderWhenTheOldOneReachesOnlyABridge() { // old-leader-starves-quorum
        var cluster = Cluster.of(5);
        cluster.elect(1);
        for (long far = 3; far <= 5; far++) {
            cluster.cut(1, far);
            cluster.cut(far, 1);
        }
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.server(1).isLeader()).isFalse();
        assertThat(List.of(2L, 3L, 4L, 5L)).anyMatch(id -> cluster.server(id).isLeader());
    }

    @Test
    void serversOfHigherTermAndShorterLogAndOfLowerTermAndLongerLogDoNotBlockEachOther() { // prevote-term-stuck
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.propose(1, "x"); // server 2: longer log
        cluster.heal();
        cluster.give(3, received(new AppendEntriesResponse.Stale(2, 3, 7))); // server 3: higher term
        cluster.isolate(1L); // the leader is gone for good
        cluster.run(Duration.ofSeconds(10));
        assertThat(cluster.server(2).isLeader()).isTrue();
        assertThat(cluster.server(2).currentTerm()).isGreaterThan(7);
    }

    @Test
    void serverThatComesBackWithAHigherTermIsHealed() { // check-quorum-higher-term
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.run(Duration.ofSeconds(3));
        cluster.give(3, received(new AppendEntriesResponse.Stale(2, 3, 9)));
        assertThat(cluster.server(3).currentTerm()).isEqualTo(9);
        cluster.heal();
        cluster.run(Duration.ofSeconds(10));
        long leader = cluster.server(3).leader();
        assertThat(leader).isNotZero();
        assertThat(cluster.server(leader).currentTerm()).isGreaterThanOrEqualTo(9);
    }

    @Test
    void votesOfAnEarlierTermDoNotCount() {
        var cluster = Cluster.of(5);
        cluster.isolate(1L);
        cluster.campaign(1);
        var raft = cluster.server(1);
        cluster.give(1, received(new PreVoteResponse(2, 1, 0, true)));
        cluster.give(1, received(new PreVoteResponse(3, 1, 0, true)));
        assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
        cluster.give(1, received(new RequestVoteResponse(2, 1, 0, true)));
        cluster.give(1, received(new RequestVoteResponse(3, 1, 0, true)));
        cluster.give(1, received(new RequestVoteResponse(4, 1, 0, true)));
        assertThat(raft.role()).as(UNSAFE).isNotEqualTo(RoleName.LEADER);
        assertThat(raft.role()).isEqualTo(RoleName.CANDIDATE);
    }

    private static Raft follower() {
        return new Raft(
                RaftConfig.of(1, Configuration.of(1L, 2L, 3L)), PersistentState.EMPTY, new SplittableRandom(1), 0);
    }

    private static Effects step(Raft raft, Message message) {
        var effects = new Effects();
        raft.step(0, received(message), effects);
        return effects;
    }

    private static Input received(Message message) {
        return new Input.MessageReceived(message);
    }
}
