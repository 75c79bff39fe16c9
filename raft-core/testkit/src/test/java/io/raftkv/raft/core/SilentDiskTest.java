package io.raftkv.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** When a leader gives up because of its own disk, or waits for slow answers. */
class SilentDiskTest {
    @Test
    void leaderHandsOverToAFasterVoterEvenIfNothingCanBeCommitted() {
        var leader = withCommandAtServer2After(900);
        leader.acknowledge(3, 0);

        assertThat(Solo.sent(leader.pass(Duration.ofMillis(100)))).contains(new TimeoutNow(1, 2, 1));
    }

    @Test
    void leaderStaysIfTheOthersAreNoMajority() {
        var leader = withCommandAtServer2After(900);

        assertThat(leader.pass(Duration.ofMillis(100)).rules()).containsExactly(Rule.HEARTBEAT);
    }

    @Test
    void leaderStaysIfTheOthersAreNotMuchFasterAndMeasuresThemOnce() {
        var leader = withCommandAtServer2After(750);
        leader.acknowledge(3, 2);

        leader.pass(Duration.ofMillis(250));
        var later = leader.pass(Duration.ofMillis(100));

        assertThat(leader.raft().isHandingOver()).isFalse();
        assertThat(leader.raft().log().lastIndex()).isEqualTo(3);
        assertThat(later.messagesWhenDurable()).containsExactly(new AppendEntriesResponse.Accepted(1, 1, 1, 0, 3));
    }

    @Test
    void newLeaderWaitsOneTimeoutForEachTermThatHasCommittedNothing() {
        var leader = Solo.leader(3);

        leader.pass(Duration.ofMillis(2_999));
        assertThat(leader.raft().isLeader()).isTrue();

        leader.pass(Duration.ofMillis(1));
        assertThat(leader.raft().isLeader()).isFalse();
    }

    @Test
    void termsUpToTheLastCommitDoNotExtendTheWaitOfANewLeader() {
        var leader = Solo.follower(2, 5);
        leader.compact(1);
        leader.winElection(3);

        leader.pass(Duration.ofMillis(2_999));
        assertThat(leader.raft().isLeader()).isTrue();

        leader.pass(Duration.ofMillis(1));
        assertThat(leader.raft().isLeader()).isFalse();
    }

    private static Solo withCommandAtServer2After(long millis) {
        var leader = Solo.leader();
        leader.pass(Duration.ofMillis(millis));
        leader.propose();
        leader.acknowledge(2, 2);
        return leader;
    }
}
