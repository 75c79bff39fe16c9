package io.raftkv.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The hint that the leader has died. */
class UnreachableLeaderTest {
    private static final Input HINT = new Input.LeaderUnreachable();
    private static final Message HEARTBEAT = new AppendEntries(2, 1, 1, new LogPosition(0, 0), List.of(), 0, 0);
    private static final PreVote PRE_VOTE = new PreVote(3, 1, 1, new LogPosition(0, 0));

    @Test
    void hintDoesWhatAnElectionTimeoutWouldDo() {
        var hinted = Solo.follower(1);
        var timedOut = Solo.follower(1);

        assertThat(Solo.sent(hinted.give(HINT))).isEqualTo(Solo.sent(timedOut.pass(Duration.ofSeconds(2))));
        assertThat(hinted.raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void preCandidateAsksAgain() {
        var server = Solo.follower(1);
        var first = Solo.sent(server.give(HINT));

        assertThat(Solo.sent(server.give(HINT))).isEqualTo(first);
        assertThat(server.raft().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void promiseThatALeaseReliesOnIsKept() {
        var server = follower(config -> config.withReadPolicy(new ReadPolicy.Lease(0.1)));

        assertThat(server.give(HINT).isEmpty()).isTrue();
        assertThat(Solo.sent(server.receive(PRE_VOTE))).containsExactly(PRE_VOTE.denied(1));
    }

    @Test
    void hintIsIgnoredWithoutPreVoteWithoutALeaderAndByTheLeader() {
        for (Solo server : List.of(
                follower(config -> config.withElections(RaftConfig.Elections.WITHOUT_PRE_VOTE)),
                Solo.follower(),
                Solo.leader())) {
            assertThat(server.give(HINT).isEmpty()).isTrue();
        }
    }

    @Test
    void serverOfLowPriorityLetsOthersAskFirst() {
        var server = follower(config -> config.withPriority(60));

        assertThat(Solo.sent(server.give(HINT))).isEmpty();
        assertThat(server.raft().nextDeadline())
                .isEqualTo(Duration.ofMillis(400).toNanos());
        assertThat(Solo.sent(server.receive(PRE_VOTE))).containsExactly(PRE_VOTE.granted());
    }

    private static Solo follower(UnaryOperator<RaftConfig> adjust) {
        var server = new Solo(3, adjust, PersistentState.EMPTY);
        server.receive(HEARTBEAT);
        return server;
    }
}
