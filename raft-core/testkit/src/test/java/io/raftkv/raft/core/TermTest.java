package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static io.raftkv.raft.core.Solo.entry;
import static io.raftkv.raft.core.Solo.sent;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules for all servers, and how a candidate yields to a leader: P 5.1, Figure 4. */
class TermTest {

    @Test
    void requestOfTheCurrentTermIsHandled() { // P Figure 2
        var request = heartbeat(2);
        assertThat(sent(inTerm2().receive(request))).containsExactly(request.accepted(0));
    }

    @Test
    void serverAdoptsAHigherTermAndHasItsVoteAgain() { // P 5.1
        Solo server = inTerm2();
        server.receive(heartbeat(5));
        assertThat(server.raft().currentTerm()).isEqualTo(5);
        assertThat(server.raft().votedFor()).isZero();
    }

    @Test
    void requestThatBringsAHigherTermIsHandledInThatTerm() { // P 5.1
        var request = requestVote(5);
        assertThat(sent(inTerm2().receive(request))).containsExactly(request.granted());
    }

    @Test
    void responseBringsAHigherTermLikeARequest() { // P 5.1
        Solo server = inTerm2();
        server.receive(new RequestVoteResponse(2, 1, 5, false));
        assertThat(server.raft().currentTerm()).isEqualTo(5);
    }

    @Test
    void leaderStepsDownAtTheFirstSignOfAHigherTerm() { // P 5.1
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.give(1, new Input.MessageReceived(new AppendEntriesResponse.Stale(2, 1, 2)));
        assertThat(cluster.server(1).role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(cluster.server(1).currentTerm()).isEqualTo(2);
        assertThat(cluster.server(1).votedFor()).isZero();
    }

    @Test
    void candidateGivesUpInAHigherTerm() { // P 5.1
        Solo server = candidateOfTerm3();
        server.receive(new RequestVoteResponse(2, 1, 4, false));
        assertThat(server.raft().role()).isEqualTo(RoleName.FOLLOWER);
    }

    @Test
    void followerForgetsItsLeaderInAHigherTermButKeepsItsTimer() { // P 5.1, 5.2
        Solo server = Solo.follower(1);
        long deadline = server.raft().nextDeadline();
        server.receive(new RequestVoteResponse(3, 1, 4, false));
        assertThat(server.raft().leader()).isZero();
        assertThat(server.raft().nextDeadline())
                .withFailMessage("the follower resets its election timer when it only learns of a higher term")
                .isEqualTo(deadline);
    }

    /** The entries that it acknowledges may have been replaced since, here and there. */
    @Test
    void acknowledgementOfAnEarlierTermCommitsNothing() { // P 5.1
        Solo leader = Solo.leader(1);
        leader.acknowledge(1, 2);
        leader.receive(new AppendEntriesResponse.Accepted(2, 1, 1, 0, 2));
        assertThat(leader.raft().log().commitIndex()).as(UNSAFE).isZero();
    }

    @Test
    void entriesOfAnEarlierTermAreNotStored() { // P Figure 2, AppendEntries 1.
        var request = new AppendEntries(2, 1, 1, LogPosition.ORIGIN, List.of(entry(1, 1)), 0, 0);
        assertThat(inTerm2().receive(request).writes()).as(UNSAFE).isEmpty();
    }

    @Test
    void responseOfAnEarlierTermIsIgnored() { // P 5.1
        Solo server = candidateOfTerm3();
        server.receive(new RequestVoteResponse(2, 1, 2, true));
        server.receive(new RequestVoteResponse(3, 1, 2, true));
        assertThat(server.raft().role()).as(UNSAFE).isNotEqualTo(RoleName.LEADER);
        assertThat(server.raft().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void requestOfAnEarlierTermIsAnsweredWithTheCurrentOne() { // P 5.1
        assertThat(sent(inTerm2().receive(heartbeat(1)))).containsExactly(new AppendEntriesResponse.Stale(1, 2, 2));
        assertThat(sent(inTerm2().receive(requestVote(1)))).containsExactly(new RequestVoteResponse(1, 2, 2, false));
        var read = new ForwardedRead(2, 1, 1, 7);
        assertThat(sent(inTerm2().receive(read))).containsExactly(read.refused(2));
    }

    @Test
    void refusalOfAnEarlierTermStillReachesTheClient() { // D 6.2
        var refused = new ProposalsRefused(2, 1, 1, List.of(7L), Refusal.LEADERSHIP_TRANSFER);
        assertThat(inTerm2().receive(refused).refusals())
                .containsExactly(new Effects.Refused.ProposalRefused(7, Refusal.LEADERSHIP_TRANSFER));
    }

    @Test
    void candidateFollowsALeaderOfItsTermAndAnswersIt() { // P 5.2
        Solo server = candidateOfTerm3();
        var request = heartbeat(3);
        assertThat(sent(server.receive(request))).containsExactly(request.accepted(0));
        assertThat(server.raft().leader()).isEqualTo(2);
    }

    @Test
    void candidateKeepsItsVoteWhenItFollowsALeaderOfItsTerm() { // P 5.2
        Solo server = candidateOfTerm3();
        server.receive(heartbeat(3));
        assertThat(server.raft().votedFor()).isEqualTo(1);
    }

    /** A follower without entries that has voted for server 3. */
    private static Solo inTerm2() {
        return Solo.started(3, new PersistentState(2, 3, SnapshotMetadata.NONE, List.of(), 0, List.of(), 0));
    }

    private static Solo candidateOfTerm3() {
        Solo server = inTerm2();
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        return server;
    }

    private static AppendEntries heartbeat(long term) {
        return new AppendEntries(2, 1, term, LogPosition.ORIGIN, List.of(), 0, 0);
    }

    private static RequestVote requestVote(long term) {
        return new RequestVote(2, 1, term, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT);
    }
}
