package io.raftkv.raft.core;

import static io.raftkv.raft.core.Solo.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How much a leader holds, and how much it sends without an answer: D 10.2.2. */
class FlowControlTest {

    private static final int TWO_ENTRIES = 2 * LogEntry.OVERHEAD_BYTES;
    private static final int PLENTY = 1 << 20;

    @Test
    void leaderRefusesCommandsFromTheLimitOfUncommittedBytesOn() {
        Solo leader = leader(new RaftConfig.Windows(PLENTY, 8, PLENTY, TWO_ENTRIES, PLENTY));
        for (int i = 0; i < 2; i++) {
            assertThat(leader.propose().refusals()).isEmpty();
            leader.acknowledge(1, leader.raft().log().lastIndex());
        }
        assertThat(leader.propose().refusals()).hasSize(1);
        leader.commitAll();
        assertThat(leader.propose().refusals()).isEmpty();
    }

    @Test
    void leaderWhoseOwnDiskStallsTakesNoMoreThanItMayHold() {
        Solo leader = leader(new RaftConfig.Windows(PLENTY, 8, PLENTY, TWO_ENTRIES, PLENTY));
        for (int i = 0; i < 2; i++) {
            assertThat(leader.propose().refusals()).isEmpty();
            leader.acknowledge(2, leader.raft().log().lastIndex());
            leader.acknowledge(3, leader.raft().log().lastIndex()); // committed without its own disk
        }
        assertThat(leader.propose().refusals()).hasSize(1);
        leader.acknowledge(1, leader.raft().log().lastIndex());
        assertThat(leader.propose().refusals()).isEmpty();
    }

    @Test
    void entriesWaitFromTheLimitOfBytesInFlightOn() {
        Solo leader = leader(new RaftConfig.Windows(PLENTY, 8, TWO_ENTRIES, PLENTY, PLENTY));
        assertThat(Solo.appendsTo(2, leader.propose())).hasSize(1);
        assertThat(Solo.appendsTo(2, leader.propose())).hasSize(1);
        assertThat(Solo.appendsTo(2, leader.propose())).isEmpty();
        assertThat(Solo.appendsTo(2, leader.acknowledge(2, 2))).hasSize(1);
    }

    @Test
    void messageIsAsLargeAsItsEntriesOrProposals() {
        var request = new AppendEntries(1, 2, 1, LogPosition.ORIGIN, List.of(entry(1, 1), entry(2, 1)), 0, 0);
        assertThat(request.payloadBytes()).isEqualTo(TWO_ENTRIES);
        assertThat(ForwardingTest.forwarded(2, 1).payloadBytes()).isEqualTo(LogEntry.OVERHEAD_BYTES);
    }

    @Test
    void probeIsSentAgainAfterAHeartbeatInterval() {
        Solo leader = Solo.leader(1);
        assertThat(leader.raft().progress().getFirst().state()).isEqualTo(PeerProgress.State.PROBE);
        leader.pass(leader.raft().config().heartbeatInterval().minusNanos(1));
        assertThat(Solo.appendsTo(2, leader.acknowledge(2, 1))).isEmpty();
        leader.pass(Duration.ofNanos(1));
        assertThat(Solo.appendsTo(2, leader.acknowledge(2, 1))).hasSize(1);
    }

    @Test
    void entriesThatAFollowerHasAcknowledgedAreNotSent() {
        assertThat(new Replication.Pipelining(3)
                        .accepted(7, Solo.leader().raft())
                        .nextIndex())
                .isEqualTo(8);
    }

    @Test
    void firstEntryOfTheLogIsSentWhenItHasBeenReadFromDisk() {
        var windows = new RaftConfig.Windows(PLENTY, 8, PLENTY, PLENTY, 0);
        Solo leader = Solo.leader(3, config -> config.withWindows(windows), 1);
        leader.commitAll();
        var rejection = new AppendEntriesResponse.Rejected(3, 1, 2, 0, 1, LogPosition.ORIGIN);
        var read =
                new Input.EntriesRead(leader.receive(rejection).entriesToRead().getFirst(), List.of(entry(1, 1)));
        assertThat(Solo.appendsTo(3, leader.give(read))).hasSize(1);
    }

    /** A leader whose first entry is committed. */
    private static Solo leader(RaftConfig.Windows windows) {
        Solo leader = Solo.leader(3, config -> config.withWindows(windows));
        leader.commitAll();
        return leader;
    }
}
