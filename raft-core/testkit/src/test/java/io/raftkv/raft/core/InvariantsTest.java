package io.raftkv.raft.core;

import static io.raftkv.raft.core.Solo.entry;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** A server stops, with the reason, before it breaks a guarantee. No correct core gets that far, so exercises lack these. */
class InvariantsTest {

    private static final SnapshotMetadata UP_TO_1 = new SnapshotMetadata(new LogPosition(1, 1), Configuration.of(1L));

    private final Effects effects = new Effects();
    private final Raft follower = Solo.follower(1, 2).raft();
    private final Log log = follower.log();

    @Test
    void termHasOneLeader() {
        var ofServer3 = new AppendEntries(3, 1, 1, LogPosition.ORIGIN, List.of(), 0, 0);
        assertStops(() -> Solo.follower(1).receive(ofServer3), "two leaders in term 1: 2 and 3");
        assertStops(() -> Solo.leader().receive(ofServer3), "server 3 claims to lead term 1, as 1 does");
    }

    @Test
    void termsOnlyGrow() {
        assertStops(() -> follower.startTerm(2, 0), "term must grow, but 2 follows 2");
        assertStops(
                () -> log.append(entry(3, 1), effects), "terms must not fall along the log, but 3/t1 follows term 2");
    }

    @Test
    void nobodyAcknowledgesMoreThanTheLeaderHas() {
        assertStops(() -> Solo.leader().acknowledge(1, 2), "goes beyond the end of the leader's log at 1");
        assertStops(() -> Solo.leader().acknowledge(2, 2), "goes beyond the end of the leader's log at 1");
    }

    @Test
    void stateOnDiskFitsTogether() {
        assertStops(
                () -> Solo.started(3, oneEntryOfTerm2(1, 0)), "the log ends in term 2, but the latest term seen is 1");
        assertStops(
                () -> Solo.started(3, oneEntryOfTerm2(2, 2)), "entries up to 2 are committed, but the log ends at 1");
    }

    @Test
    void nothingHappensBeyondTheEndOfTheLog() {
        assertStops(() -> log.termAt(3), "asked for the term at 3 of a log from 1 to 2");
        assertStops(() -> log.append(entry(4, 2), effects), "entry 4/t2 cannot follow 2/t2");
        assertStops(() -> log.commitUpTo(3, effects), "asked to commit 3 of a log that ends at 2");
    }

    @Test
    void snapshotHoldsOnlyCommittedEntriesAndReplacesTheLogOnlyIfItHoldsMore() {
        assertStops(() -> log.snapshotAt(1), "a snapshot up to 1 would hold more than is committed, which is 0");
        log.commitUpTo(1, effects);
        assertStops(() -> log.reset(UP_TO_1, effects), "by a snapshot up to 1, but 1 is committed already");
    }

    @Test
    void majorityNeedsVoters() {
        assertStops(
                () -> Configuration.NONE.isMajority(server -> true), "a configuration without voters has no majority");
    }

    private static PersistentState oneEntryOfTerm2(long currentTerm, long committed) {
        return new PersistentState(
                currentTerm, 0, SnapshotMetadata.NONE, List.of(new LogPosition(1, 2)), 1, List.of(), committed);
    }

    private static void assertStops(ThrowingCallable step, String reason) {
        assertThatThrownBy(step)
                .isInstanceOf(Invariants.InvariantViolation.class)
                .hasMessageContaining(reason);
    }
}
