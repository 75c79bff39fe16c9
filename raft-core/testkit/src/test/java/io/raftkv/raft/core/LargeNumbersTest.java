package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static io.raftkv.raft.core.Solo.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.AppendEntriesResponse.Rejected;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Indexes, terms and the numbers of requests have 64 bits. {@link ManyTermsTest} has ids of that size. */
class LargeNumbersTest {

    /** Both are negative as an int. */
    private static final long INDEX = 7_000_000_000L;

    private static final long TERM = 3_000_000_000L;
    private static final Configuration MEMBERS = Configuration.of(1L, 2L, 3L);

    /** Has a snapshot up to {@code INDEX}, and two uncommitted entries. */
    private final Solo server = Solo.started(
            3, new PersistentState(TERM, 0, snapshot(INDEX), List.of(at(INDEX + 1)), INDEX + 2, List.of(), 0));

    private final Log log = server.raft().log();

    @Test
    void serverRestartsWithALargeTermAndIndex() { // P Figure 2, State
        assertThat(server.raft().currentTerm()).isEqualTo(TERM);
        assertThat(log.commitIndex()).isEqualTo(INDEX);
    }

    @Test
    void followerReplacesAndCommitsEntriesAtLargeIndexes() { // P 5.3
        var undone = LogEntry.configuration(
                INDEX + 3, TERM, 0, 0, Configuration.of(1L, 2L).jointWith(MEMBERS));
        server.receive(new AppendEntries(3, 1, TERM, at(INDEX + 2), List.of(undone), 0, 0));
        var entries = List.of(entry(INDEX + 1, TERM), entry(INDEX + 2, TERM + 1));
        var effects = server.receive(new AppendEntries(2, 1, TERM + 1, at(INDEX), entries, INDEX + 1, 0));

        assertThat(Solo.sent(effects)).containsExactly(new Accepted(1, 2, TERM + 1, 0, INDEX + 2));
        assertThat(effects.writes()).contains(new Effects.Write.Truncate(INDEX + 2));
        assertThat(log.commitIndex()).isEqualTo(INDEX + 1);
        assertThat(server.raft().configuration()).isEqualTo(MEMBERS);
    }

    @Test
    void snapshotsEndAtLargeIndexes() { // P 7
        server.receive(new InstallSnapshot(2, 1, TERM, snapshot(INDEX + 1)));
        assertThat(log.commitIndex()).isEqualTo(INDEX + 1);
        assertThat(log.snapshotAt(INDEX + 1)).isEqualTo(snapshot(INDEX + 1));
        assertThat(log.last()).isEqualTo(at(INDEX + 2));

        server.receive(new InstallSnapshot(2, 1, TERM, snapshot(INDEX + 9)));
        assertThat(log.last()).isEqualTo(at(INDEX + 9));
        assertThat(log.commitIndex()).isEqualTo(INDEX + 9);
    }

    @Test
    void leaderRetriesAtLargeIndexes() { // P 5.3
        elect();
        server.acknowledge(2, INDEX);
        server.receive(new Rejected(2, 1, TERM + 1, 0, INDEX + 2, at(INDEX + 1)));
        assertThat(server.raft().progress().getFirst().nextIndex()).isBetween(INDEX + 1, INDEX + 2);
    }

    @Test
    void leaderCommitsReadsAndHandsOverAtLargeIndexes() { // P 5.3
        elect();
        assertThat(Solo.sent(server.propose())).contains(new Accepted(1, 1, TERM + 1, 0, INDEX + 4));
        server.commitAll();
        assertThat(log.commitIndex()).isEqualTo(INDEX + 4);

        server.give(new Input.ReadRequested(7));
        var reads = server.receive(new Accepted(2, 1, TERM + 1, 1, INDEX + 4)).grantedReads();
        assertThat(reads).as(UNSAFE).allMatch(read -> read.readIndex() >= INDEX + 4, "sees all committed entries");
        assertThat(reads).hasSize(1);

        assertThat(Solo.sent(server.give(new Input.TransferRequested(2)))).contains(new TimeoutNow(1, 2, TERM + 1));
    }

    @Test
    void membersChangeAtLargeIndexes() { // P 6
        elect();
        server.commitAll();
        server.change(new MembershipChange.Step.Remove(3));
        server.acknowledge(1, log.lastIndex());
        assertThat(server.raft().configuration().isJoint()).isTrue();
        server.commitAll();
        assertThat(server.raft().configuration()).isEqualTo(Configuration.of(1L, 2L));
    }

    @Test
    void forwardedProposalsAreDistinguishedByAllBitsOfSenderAndNumber() { // D 6.2
        var once = new ForwardedOnce();
        for (long follower : List.of(2L, 2 + (1L << 32), 2 + Long.MIN_VALUE, 1 + (1L << 32), 2L << 32)) {
            var request = new ForwardedProposals(follower, 1, TERM, List.of());
            for (long number : List.of(1000L, TERM, Long.MAX_VALUE - 1, Long.MAX_VALUE)) {
                assertThat(once.isNew(request, number))
                        .as("proposal %d of S%d", number, follower)
                        .isTrue();
                assertThat(once.isNew(request, number)).as(UNSAFE).isFalse();
            }
        }
    }

    private void elect() {
        server.pass(Solo.ELECTION_TIMEOUT.multipliedBy(2));
        server.receive(new RequestVoteResponse(1, 1, TERM + 1, true));
        server.receive(new RequestVoteResponse(2, 1, TERM + 1, true));
        assertThat(server.raft().role()).isEqualTo(RoleName.LEADER);
    }

    private static LogPosition at(long index) {
        return new LogPosition(index, TERM);
    }

    private static SnapshotMetadata snapshot(long index) {
        return new SnapshotMetadata(at(index), MEMBERS);
    }
}
