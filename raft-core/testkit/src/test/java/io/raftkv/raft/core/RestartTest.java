package io.raftkv.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** What a server knows after a crash, and what it must learn again: P Figure 2 (State), P 8. */
class RestartTest {

    @Test
    void serverRemembersItsTermAfterARestart() { // P Figure 2, persistent state
        var cluster = Cluster.of(3);
        cluster.give(1, new Input.MessageReceived(new AppendEntriesResponse.Stale(2, 1, 7)));
        cluster.restart(1);
        assertThat(cluster.server(1).currentTerm()).isEqualTo(7);
    }

    @Test
    void serverRemembersItsVoteAfterARestart() { // P Figure 2, persistent state
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.restart(2);
        assertThat(cluster.server(2).votedFor()).isEqualTo(1);
    }

    @Test
    void leaderRestartsAsAFollowerThatHasVotedForItself() { // P 5.2
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.restart(1);
        assertThat(cluster.server(1).role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(cluster.server(1).votedFor()).isEqualTo(1);
    }

    @Test
    void afterARestartOnlyAppliedEntriesAreKnownToBeCommitted() { // P Figure 2, volatile state
        var state = new PersistentState(1, 0, SnapshotMetadata.NONE, List.of(new LogPosition(1, 1)), 5, List.of(), 2);
        assertThat(Solo.started(3, state).raft().log().commitIndex()).isEqualTo(2);
    }

    @Test
    void entriesInASnapshotAreKnownToBeCommitted() { // P 7
        var snapshot = new SnapshotMetadata(new LogPosition(4, 1), Configuration.of(1L, 2L, 3L));
        var state = new PersistentState(1, 0, snapshot, List.of(), 4, List.of(), 0);
        assertThat(Solo.started(3, state).raft().log().commitIndex()).isEqualTo(4);
    }

    @Test
    void newLeaderFindsOutWhatIsCommittedWithoutWaitingForAClient() { // P 8
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.propose(1, "x");
        List.of(1L, 2L, 3L).forEach(cluster::restart);
        cluster.elect(2);
        assertThat(cluster.server(3).log().commitIndex()).isEqualTo(3);
    }
}
