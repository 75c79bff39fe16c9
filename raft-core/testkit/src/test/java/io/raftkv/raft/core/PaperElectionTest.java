package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static io.raftkv.raft.core.Solo.sent;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Elections as the paper describes them, without pre-vote: P 5.2, 5.4.1. */
class PaperElectionTest {

    private static final Duration LONGEST_TIMEOUT = Solo.ELECTION_TIMEOUT.multipliedBy(2);

    @Test
    void followerStartsNoElectionBeforeItsTimeout() { // P 5.2
        Solo server = Solo.started(3, PersistentState.EMPTY);
        long deadline = server.raft().nextDeadline();
        server.pass(Duration.ofNanos(deadline - 1));
        assertThat(server.raft().role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(server.raft().nextDeadline()).isEqualTo(deadline);
    }

    @Test
    void followerBecomesACandidateAsSoonAsItsDeadlineIsReached() { // P 5.2
        Solo server = Solo.started(3, PersistentState.EMPTY);
        server.pass(Duration.ofNanos(server.raft().nextDeadline()));
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void candidateStartsANewTermAndVotesForItself() { // P 5.2
        Raft candidate = candidate(3).raft();
        assertThat(candidate.currentTerm()).isEqualTo(1);
        assertThat(candidate.votedFor()).isEqualTo(1);
    }

    @Test
    void candidateAsksAllOthersAndTellsThemWhereItsLogEnds() { // P 5.2, 5.4.1
        var last = new LogPosition(3, 2);
        assertThat(sent(withThreeEntriesOfTerm2().pass(LONGEST_TIMEOUT)))
                .contains(
                        new RequestVote(1, 2, 3, last, RequestVote.Reason.ELECTION_TIMEOUT),
                        new RequestVote(1, 3, 3, last, RequestVote.Reason.ELECTION_TIMEOUT));
    }

    @Test
    void candidateStartsAnotherElectionExactlyWhenItsTimeoutElapses() { // P 5.2
        Solo server = candidate(3);
        server.pass(Duration.ofNanos(server.raft().nextDeadline() - 1).minus(LONGEST_TIMEOUT));
        assertThat(server.raft().currentTerm()).isEqualTo(1);
        server.pass(Duration.ofNanos(1));
        assertThat(server.raft().currentTerm()).isEqualTo(2);
    }

    @Test
    void candidateDrawsANewRandomTimeoutForEachElection() { // P 5.2
        Solo server = candidate(3);
        long first = server.raft().nextDeadline() - LONGEST_TIMEOUT.toNanos();
        server.pass(LONGEST_TIMEOUT);
        assertThat(server.raft().nextDeadline() - 2 * LONGEST_TIMEOUT.toNanos()).isNotEqualTo(first);
    }

    @Test
    void candidateWinsWithTheVotesOfMoreThanHalfOfAllServers() { // P 5.2
        Solo server = candidate(4);
        server.receive(new RequestVoteResponse(2, 1, 1, true));
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
        server.receive(new RequestVoteResponse(3, 1, 1, true));
        assertThat(server.raft().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void deniedVoteDoesNotCount() { // P 5.2
        Solo server = candidate(3);
        server.receive(new RequestVoteResponse(2, 1, 1, false));
        assertThat(server.raft().role()).as(UNSAFE).isNotEqualTo(RoleName.LEADER);
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void voteThatArrivesTwiceCountsOnce() { // P 5.2
        Solo server = candidate(5);
        server.receive(new RequestVoteResponse(2, 1, 1, true));
        server.receive(new RequestVoteResponse(2, 1, 1, true));
        assertThat(server.raft().role()).as(UNSAFE).isNotEqualTo(RoleName.LEADER);
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void serverVotesForAtMostOneCandidateInATerm() { // P 5.2
        Solo voter = Solo.started(3, PersistentState.EMPTY);
        assertThat(grants(voter, 2, LogPosition.ORIGIN)).isTrue();
        assertThat(grants(voter, 3, LogPosition.ORIGIN)).isFalse();
    }

    @Test
    void serverDeniesItsVoteToACandidateWhoseLogIsBehind() { // P 5.4.1
        assertThat(grants(withThreeEntriesOfTerm2(), 2, new LogPosition(2, 2)))
                .as(UNSAFE)
                .isFalse();
    }

    @Test
    void longerLogIsBehindIfItEndsInAnEarlierTerm() { // P 5.4.1
        assertThat(grants(withThreeEntriesOfTerm2(), 2, new LogPosition(9, 1)))
                .as(UNSAFE)
                .isFalse();
    }

    @Test
    void shorterLogIsAheadIfItEndsInALaterTerm() { // P 5.4.1
        assertThat(grants(withThreeEntriesOfTerm2(), 2, new LogPosition(1, 3))).isTrue();
    }

    @Test
    void serverAnswersACandidateThatItDeniesItsVote() { // P Figure 2, RequestVote
        var request = new RequestVote(2, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT);
        assertThat(sent(withThreeEntriesOfTerm2().receive(request))).containsExactly(request.denied(5));
    }

    @Test
    void candidateThatDeniesARivalItsVoteStaysACandidate() { // P 5.2
        Solo server = candidate(3);
        server.receive(new RequestVote(2, 1, 1, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT));
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void grantingAVoteResetsTheElectionTimerAndDenyingOneDoesNot() { // P Figure 2, followers
        Solo voter = withThreeEntriesOfTerm2();
        grants(voter, 2, LogPosition.ORIGIN); // brings the new term
        long deadline = voter.raft().nextDeadline();
        grants(voter, 2, LogPosition.ORIGIN);
        assertThat(voter.raft().nextDeadline())
                .withFailMessage("the server resets its election timer when it denies a vote")
                .isEqualTo(deadline);
        grants(voter, 3, new LogPosition(3, 2));
        assertThat(voter.raft().nextDeadline())
                .withFailMessage("the server keeps its election timer running when it grants a vote")
                .isNotEqualTo(deadline);
    }

    @Test
    void majorityElectsANewLeaderWhenTheOldOneIsGone() { // P 5.2
        var cluster = Cluster.of(3, config -> config.withElections(RaftConfig.Elections.WITHOUT_PRE_VOTE));
        cluster.elect(1);
        cluster.isolate(1L);
        cluster.run(Duration.ofSeconds(5));
        assertThat(cluster.server(2).leader()).isIn(2L, 3L);
        assertThat(cluster.delivered(PreVote.class)).isEmpty();
    }

    /** A candidate of term 1 whose vote for itself is on its disk. */
    private static Solo candidate(int size) {
        Solo server = Solo.started(size, PersistentState.EMPTY);
        sent(server.pass(LONGEST_TIMEOUT)).stream()
                .filter(message -> message.to() == 1)
                .forEach(server::receive);
        return server;
    }

    private static Solo withThreeEntriesOfTerm2() {
        return Solo.started(
                3, new PersistentState(2, 0, SnapshotMetadata.NONE, List.of(new LogPosition(1, 2)), 3, List.of(), 0));
    }

    private static boolean grants(Solo voter, long candidate, LogPosition lastLog) {
        var request = new RequestVote(candidate, 1, 5, lastLog, RequestVote.Reason.ELECTION_TIMEOUT);
        return sent(voter.receive(request)).contains(request.granted());
    }
}
