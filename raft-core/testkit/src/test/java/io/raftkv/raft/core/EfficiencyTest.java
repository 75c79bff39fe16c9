package io.raftkv.raft.core;

import static io.raftkv.raft.core.Solo.sent;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Where this core is faster than Figure 2 asks. A solution of an exercise may fail these tests and still pass, so the
 * message of each says what the failure costs.
 */
class EfficiencyTest {

    @Test
    void leaderSkipsAWholeTermForEachAnswer() { // P 5.3, end
        Solo leader = Solo.leader(5, config -> config, 1, 1, 1, 4, 4, 5, 5, 6, 6, 6); // P Figure 7
        // Follower f of Figure 7: terms 1 1 1 2 2 2 3 3 3 3 3
        leader.receive(new AppendEntriesResponse.Rejected(2, 1, 7, 0, 10, new LogPosition(10, 3)));
        long nextIndex = leader.raft().progress().getFirst().nextIndex();
        assertThat(nextIndex)
                .withFailMessage(
                        nextIndex > 4
                                ? "follower (f) of Figure 7 rejects %d requests instead of 1, because the leader moves back"
                                        + " by less than the hint allows. Each rejection takes a round trip"
                                : "the leader moves nextIndex back to %2$d instead of 4 for follower (f) of Figure 7, and"
                                        + " sends entries that the follower has",
                        Math.ceilDiv(7, Math.max(1, 11 - nextIndex)),
                        nextIndex)
                .isEqualTo(4);
    }

    @Test
    void rejectionNamesTheLastEntryThatMayMatch() { // P 5.3, end
        var request = new AppendEntries(2, 1, 3, new LogPosition(5, 1), List.of(), 0, 0);
        assertThat(sent(Solo.follower(1, 1, 1, 2).receive(request)))
                .withFailMessage(
                        "a rejection does not name the last entry that may match, so the leader needs more round"
                                + " trips to find it, or sends entries that the follower has")
                .containsExactly(request.rejected(new LogPosition(3, 1)));
    }

    @Test
    void rejectionThatIsOutOfDateIsIgnored() { // P 5.3
        Solo acknowledged = Solo.leader(1, 1, 1);
        acknowledged.acknowledge(2, 4);
        acknowledged.propose();
        assertIgnores(acknowledged, 3);
        assertIgnores(acknowledged, 4);
        Solo movedBack = Solo.leader(1, 1, 1);
        movedBack.receive(rejection(3, 2));
        assertIgnores(movedBack, 3);
    }

    private static void assertIgnores(Solo leader, long prevLogIndex) {
        Effects effects = leader.receive(rejection(prevLogIndex, prevLogIndex - 1));
        String cost = "a late or repeated rejection makes the leader send the same entries again";
        assertThat(Solo.appendsTo(2, effects)).withFailMessage(cost).isEmpty();
        assertThat(effects.rules())
                .withFailMessage(
                        "Peer.reject reports a rejection that it has ignored as used, which misleads the explorer")
                .doesNotContain(Rule.FOLLOWER_DIFFERS);
    }

    @Test
    void lateHintDoesNotMoveNextIndexBackToAcknowledgedEntries() { // P 5.3
        Solo leader = Solo.leader(1, 1, 1);
        leader.acknowledge(2, 4);
        leader.propose();
        assertThat(Solo.appendsTo(2, leader.receive(rejection(5, 3))))
                .withFailMessage("after a late hint, the leader sends entries that the follower has acknowledged")
                .extracting(request -> request.prevLog().index())
                .containsExactly(4L);
    }

    private static AppendEntriesResponse.Rejected rejection(long prevLogIndex, long hint) {
        return new AppendEntriesResponse.Rejected(2, 1, 2, 0, prevLogIndex, new LogPosition(hint, 1));
    }

    @Test
    void leaderSendsEntriesWhileItsOwnDiskWritesThem() { // D 10.2.1
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.stallDisk(1);
        cluster.propose(1, "x");
        assertThat(cluster.server(1).log().commitIndex())
                .withFailMessage("each write waits for two fsyncs in a row instead of one, because the leader sends its"
                        + " entries only when its own disk has them")
                .isEqualTo(2);
    }

    @Test
    void messageThatPromisesNothingDoesNotWaitForTheDisk() { // P Figure 2
        var snapshot = new SnapshotMetadata(new LogPosition(1, 1), Configuration.of(1L));
        var read = new ForwardedRead(1, 2, 1, 7);
        List<String> waiting = Stream.<Message>of(
                        new RequestVoteResponse(1, 2, 1, false),
                        new PreVoteResponse(1, 2, 1, false),
                        new AppendEntriesResponse.Rejected(1, 2, 1, 0, 1, LogPosition.ORIGIN),
                        new AppendEntriesResponse.Stale(1, 2, 1),
                        new InstallSnapshot(1, 2, 1, snapshot),
                        new TimeoutNow(1, 2, 1),
                        ForwardingTest.forwarded(2, 1),
                        new ProposalsRefused(1, 2, 1, List.of(7L), Refusal.NOT_LEADER),
                        read,
                        read.refused(1),
                        new ForwardedChange(1, 2, 1, 7, MembershipChange.of(new MembershipChange.Step.Remove(3))))
                .filter(Message::isSentWhenDurable)
                .map(message -> message.getClass().getSimpleName())
                .toList();
        assertThat(waiting)
                .withFailMessage(
                        "%d kinds of denials and other messages that promise nothing can each wait for an fsync: %s",
                        waiting.size(), String.join(", ", waiting))
                .isEmpty();
    }

    @Test
    void candidateWhoseTimeoutElapsesAsksBeforeItStartsAnotherTerm() { // D 9.6
        Solo server = Solo.follower();
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        server.receive(new PreVoteResponse(1, 1, 0, true));
        server.receive(new PreVoteResponse(2, 1, 0, true));
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        String cost = "a candidate starts each further term without a pre-vote, so it deposes a working leader when it"
                + " returns from a partition";
        assertThat(server.raft().role()).withFailMessage(cost).isEqualTo(RoleName.PRE_CANDIDATE);
        assertThat(server.raft().currentTerm()).withFailMessage(cost).isEqualTo(1);
    }

    @Test
    void voteIsWrittenOnlyWhenItChanges() { // P Figure 2, State
        Solo voter = Solo.started(3, PersistentState.EMPTY);
        var request = new RequestVote(2, 1, 5, LogPosition.ORIGIN, RequestVote.Reason.ELECTION_TIMEOUT);
        assertThat(voter.receive(request).writes())
                .withFailMessage("a vote in a new term takes more than two writes")
                .hasSizeLessThanOrEqualTo(2);
        assertThat(voter.receive(request).writes())
                .withFailMessage(
                        "a candidate that asks again costs another fsync, because the same vote is written again")
                .isEmpty();
    }

    @Test
    void leaderRemembersOneNumberForEachStartOfAFollower() { // D 6.2
        assertThat(ForwardingTest.acceptedOf(ForwardingTest.forwarded(2, 9), ForwardingTest.forwarded(2, 8)))
                .withFailMessage("the leader remembers every forwarded proposal, so its memory grows while it leads")
                .isEqualTo(1);
    }
}
