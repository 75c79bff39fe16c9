package io.raftkv.raft.core;

import static io.raftkv.raft.core.Safety.UNSAFE;
import static io.raftkv.raft.core.Solo.appendsTo;
import static io.raftkv.raft.core.Solo.sent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Log replication and commitment: P 5.3, 5.4.2, D 10.2.1. */
class ReplicationTest {

    @Test
    void entryIsCommittedWhenAMajorityHasItAndFollowersLearnOfItWithTheNextMessage() {
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(3L);
        cluster.propose(1, "x");
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(2);
        assertThat(cluster.server(2).log().commitIndex()).isEqualTo(2);
        assertThat(cluster.commands(3)).isEmpty();
    }

    @Test
    void entryOnAMinorityIsNotCommitted() {
        var cluster = Cluster.of(5);
        cluster.elect(1);
        cluster.isolate(1L, 2L);
        cluster.propose(1, "x");
        assertThat(cluster.server(1).log().commitIndex()).as(UNSAFE).isLessThanOrEqualTo(1);
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(1);
    }

    @Test
    void leaderCountsItsOwnDiskLikeAnyOther() { // D 10.2.1
        var raft = leaderOfThree();
        var effects = new Effects();
        raft.step(0, new Input.Proposed(List.of(proposal(1))), effects);
        raft.replicate(0, effects);
        assertThat(effects.messagesWhenDurable())
                .filteredOn(message -> message.to() == 1)
                .containsExactly(new AppendEntriesResponse.Accepted(1, 1, 1, 0, 2));

        step(raft, new AppendEntriesResponse.Accepted(2, 1, 1, 0, 2));
        assertThat(raft.log().commitIndex()).isLessThan(2);
        step(raft, new AppendEntriesResponse.Accepted(1, 1, 1, 0, 2));
        assertThat(raft.log().commitIndex()).isEqualTo(2);
    }

    @Test
    void followersAloneCommitWhenTheLeadersDiskIsSlow() {
        var raft = leaderOfThree();
        var effects = new Effects();
        raft.step(0, new Input.Proposed(List.of(proposal(1))), effects);
        raft.replicate(0, effects);
        step(raft, new AppendEntriesResponse.Accepted(2, 1, 1, 0, 2));
        step(raft, new AppendEntriesResponse.Accepted(3, 1, 1, 0, 2));
        assertThat(raft.log().commitIndex()).isEqualTo(2);
    }

    @Test
    void entryOfEarlierTermCommitsOnlyTogetherWithOneOfTheCurrentTerm() { // P Figure 8
        var cluster = Cluster.of(5);
        cluster.elect(1);
        cluster.isolate(1L, 2L);
        cluster.propose(1, "old"); // index 2, term 1: on servers 1 and 2 only
        cluster.heal();
        cluster.isolate(2L, 3L, 4L); // 2 is elected, without 1 and 5
        cluster.campaign(2);
        var leader = cluster.server(2);
        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.log().termAt(2)).isEqualTo(1);

        // The entry of term 1 arrives together with the first entry of term 2, and both are committed.
        assertThat(cluster.delivered(AppendEntriesResponse.Accepted.class)).isNotEmpty();
        assertThat(leader.log().commitIndex()).isEqualTo(3);
        assertThat(leader.log().termAt(3)).isEqualTo(leader.currentTerm());
    }

    @Test
    void entryOfAnEarlierTermIsNotCommittedByCountingItsCopies() { // P 5.4.2, Figure 8
        var raft = leaderOfTerm2WithEntryOfTerm1();
        step(raft, new AppendEntriesResponse.Accepted(1, 1, 2, 0, 1));
        step(raft, new AppendEntriesResponse.Accepted(2, 1, 2, 0, 1));
        assertThat(raft.log().commitIndex()).as(UNSAFE).isZero();
        step(raft, new AppendEntriesResponse.Accepted(1, 1, 2, 0, 2));
        step(raft, new AppendEntriesResponse.Accepted(2, 1, 2, 0, 2));
        assertThat(raft.log().commitIndex()).isEqualTo(2);
    }

    @Test
    void followerRefusesEntriesThatDoNotFollowAnEntryThatItHas() {
        var effects = step(follower(1, 1, 1), append(5, 2, entry(6, 2)));
        assertThat(sent(effects))
                .singleElement()
                .isInstanceOfSatisfying(
                        AppendEntriesResponse.Rejected.class,
                        rejected -> assertThat(rejected)
                                .isEqualTo(new AppendEntriesResponse.Rejected(1, 2, 2, 0, 5, rejected.hint())));
        assertThat(effects.writes()).containsExactly(new Effects.Write.TermAndVote(2, 0));
    }

    @Test
    void followerRefusesEntriesIfThePreviousEntryHasAnotherTerm() { // P 5.3, Log Matching
        var raft = follower(1, 1);
        var effects = step(raft, append(2, 2, entry(3, 3)));
        assertThat(sent(effects)).as(UNSAFE).doesNotHaveAnyElementsOfTypes(AppendEntriesResponse.Accepted.class);
        assertThat(raft.log().lastIndex()).isEqualTo(2);
        assertThat(sent(effects)).singleElement().isInstanceOf(AppendEntriesResponse.Rejected.class);
    }

    @Test
    void heartbeatIsCheckedAgainstTheLogLikeAnyOtherRequest() { // P 5.3
        var effects = step(follower(1, 1), append(2, 2));
        assertThat(sent(effects)).as(UNSAFE).doesNotHaveAnyElementsOfTypes(AppendEntriesResponse.Accepted.class);
        assertThat(sent(effects)).singleElement().isInstanceOf(AppendEntriesResponse.Rejected.class);
    }

    @Test
    void followerResetsItsElectionTimerEvenIfItRejectsTheEntries() { // P 5.2
        var raft = follower(2);
        long deadline = raft.nextDeadline();
        step(raft, append(5, 2));
        assertThat(raft.nextDeadline())
                .withFailMessage("the follower keeps its election timer running when it rejects a request")
                .isNotEqualTo(deadline);
    }

    @Test
    void majorityIsMoreThanHalfOfAnyNumberOfVoters() { // P 5.3
        for (var values : progressOfVoters()) {
            assertThat(reachedByMajority(values))
                    .as(UNSAFE + ": what a majority of %s has", values)
                    .isLessThanOrEqualTo(median(values));
        }
    }

    @Test
    void majorityIsNoMoreThanIsNeeded() { // P 5.3
        for (var values : progressOfVoters()) {
            assertThat(reachedByMajority(values))
                    .as("what a majority of %s has", values)
                    .isGreaterThanOrEqualTo(median(values));
        }
    }

    /** For one to nine voters, small numbers and those beyond an int, in every rotation of both orders. */
    private static List<List<Long>> progressOfVoters() {
        var all = new ArrayList<List<Long>>();
        for (long unit : List.of(1L, 1L << 32)) {
            var values = new ArrayList<Long>();
            for (long size = 1; size <= 9; size++) {
                values.add(size * unit);
                for (int turn = 0; turn < size; turn++) {
                    Collections.rotate(values, 1);
                    all.add(List.copyOf(values));
                    all.add(List.copyOf(values.reversed()));
                }
            }
        }
        return all;
    }

    private static long reachedByMajority(List<Long> values) {
        return Configuration.of(LongStream.rangeClosed(1, values.size()).boxed().toList())
                .reachedByMajority(server -> values.get((int) server - 1));
    }

    private static long median(List<Long> values) {
        return values.stream().sorted().toList().get((values.size() - 1) / 2);
    }

    @Test
    void halfOfTheServersIsNotAMajority() { // P 5.3
        var cluster = Cluster.of(4);
        cluster.elect(1);
        cluster.isolate(1L, 2L);
        cluster.propose(1, "x");
        assertThat(cluster.server(1).log().commitIndex()).as(UNSAFE).isLessThanOrEqualTo(1);
        assertThat(cluster.server(1).log().commitIndex()).isEqualTo(1);
    }

    @Test
    void followerReplacesItsTailWhereItConflicts() {
        var raft = follower(1, 1, 2, 2);
        var effects = step(raft, append(2, 1, entry(3, 3), entry(4, 3)));
        assertThat(effects.writes())
                .contains(new Effects.Write.Truncate(3), new Effects.Write.Append(List.of(entry(3, 3), entry(4, 3))));
        assertThat(raft.log().termRuns()).containsExactly(new LogPosition(1, 1), new LogPosition(3, 3));
    }

    /** A leader of term 4 can have been elected without the entry of term 3, as in Figure 8 (d). */
    @Test
    void followerReplacesAConflictingEntryEvenIfItsTermIsLater() { // P Figure 2, AppendEntries 3.
        var raft = follower(1, 3);
        step(raft, append(1, 1, entry(2, 2), entry(3, 4)));
        assertThat(raft.log().termAt(2)).isEqualTo(2);
    }

    @Test
    void followerRejectsARequestEvenIfItsOwnPreviousEntryIsOfALaterTerm() { // P Figure 2, AppendEntries 2.
        var raft = follower(1, 3);
        step(raft, append(2, 2, entry(3, 4)));
        assertThat(raft.log().last()).as(UNSAFE).isNotEqualTo(new LogPosition(3, 4));
        assertThat(raft.log().last()).isEqualTo(new LogPosition(2, 3));
    }

    @Test
    void followerAcknowledgesNoFurtherThanAHeartbeatReaches() { // P 5.3
        var effects = step(follower(1, 1, 1), append(1, 1)); // the leader may have different entries from index 2 on
        assertThat(sent(effects))
                .as(UNSAFE)
                .filteredOn(AppendEntriesResponse.Accepted.class::isInstance)
                .allMatch(
                        answer -> ((AppendEntriesResponse.Accepted) answer).matchIndex() <= 1,
                        "acknowledges at most 1");
    }

    @Test
    void followerAcknowledgesThePreviousEntryOfAHeartbeat() { // P 5.3
        var effects = step(follower(1, 1, 1), append(1, 1));
        assertThat(sent(effects)).containsExactly(new AppendEntriesResponse.Accepted(1, 2, 2, 0, 1));
    }

    @Test
    void followerFindsAConflictAtAnyEntryOfARequest() { // P Figure 2, AppendEntries 3.
        var raft = follower(1, 1, 1, 1);
        step(raft, append(1, 1, entry(2, 1), entry(3, 2)));
        assertThat(raft.log().last()).isEqualTo(new LogPosition(3, 2));
    }

    @Test
    void followerDeletesNothingBeforeTheFirstConflict() { // P Figure 2, AppendEntries 3.
        var effects = step(follower(1, 1, 1, 1), append(1, 1, entry(2, 1), entry(3, 2)));
        assertThat(effects.writes()).as(UNSAFE).doesNotContain(new Effects.Write.Truncate(2));
        assertThat(effects.writes())
                .filteredOn(Effects.Write.Truncate.class::isInstance)
                .containsExactly(new Effects.Write.Truncate(3));
    }

    @Test
    void followerAppendsOnlyTheEntriesThatItLacks() { // P Figure 2, AppendEntries 4.
        var effects = step(follower(2, 2), append(0, 0, entry(1, 2), entry(2, 2), entry(3, 2)));
        assertThat(effects.writes()).containsExactly(new Effects.Write.Append(List.of(entry(3, 2))));
    }

    /** Logs of up to four entries have every position of a conflict, of the request's ends and of the follower's end. */
    @Test
    void followerKeepsExactlyTheEntriesThatDoNotConflictForAllShortLogs() { // P Figure 2, AppendEntries 3. and 4.
        for (int length = 0; length <= 4; length++) {
            for (int shared = 0; shared <= length; shared++) {
                for (int previous = 0; previous <= shared; previous++) {
                    for (int last = previous; last <= 4; last++) {
                        assertReconciles(length, shared, previous, last);
                    }
                }
            }
        }
    }

    /** The follower has entries of term 1. The leader has the first {@code shared} of them, and then those of term 2. */
    private static void assertReconciles(int length, int shared, int previous, int last) {
        var raft = follower(LongStream.generate(() -> 1).limit(length).toArray());
        var entries = LongStream.rangeClosed(previous + 1, last)
                .mapToObj(index -> entry(index, index <= shared ? 1 : 2))
                .toArray(LogEntry[]::new);
        var effects = step(raft, append(previous, previous == 0 ? 0 : 1, entries));
        String situation = "a log of %d entries of term 1 gets %s".formatted(length, List.of(entries));
        assertThat(raft.log().last())
                .as(situation)
                .isEqualTo(last > shared ? new LogPosition(last, 2) : new LogPosition(length, length == 0 ? 0 : 1));
        assertThat(effects.writes())
                .as(situation)
                .filteredOn(Effects.Write.Truncate.class::isInstance)
                .isEqualTo(
                        last > shared && length > shared ? List.of(new Effects.Write.Truncate(shared + 1)) : List.of());
    }

    @Test
    void followerReplacesConflictingEntriesBeforeItCommitsTheirIndexes() { // P Figure 2, AppendEntries 5.
        var raft = follower(1, 1);
        step(raft, new AppendEntries(2, 1, 2, new LogPosition(1, 1), List.of(entry(2, 2), entry(3, 2)), 3, 0));
        assertThat(raft.log().positionAt(raft.log().commitIndex())).as(UNSAFE).isNotEqualTo(new LogPosition(2, 1));
        assertThat(raft.log().termAt(2)).isEqualTo(2);
    }

    @Test
    void followerCommitsNewEntriesAtOnceIfTheLeaderHas() { // P Figure 2, AppendEntries 5.
        var raft = follower(1, 1);
        step(raft, new AppendEntries(2, 1, 2, new LogPosition(1, 1), List.of(entry(2, 2), entry(3, 2)), 3, 0));
        assertThat(raft.log().commitIndex()).isEqualTo(3);
    }

    @Test
    void followerCommitsNothingOfARequestThatItRejects() { // P Figure 2, AppendEntries 2.
        var raft = follower(1, 1);
        step(raft, new AppendEntries(2, 1, 2, new LogPosition(2, 2), List.of(), 2, 0));
        assertThat(raft.log().commitIndex()).as(UNSAFE).isLessThan(2);
        assertThat(raft.log().commitIndex()).isZero();
    }

    @Test
    void leaderRetriesWithEarlierEntriesUntilTheFollowerAccepts() { // P 5.3
        var cluster = Cluster.of(3);
        cluster.elect(1);
        cluster.isolate(1L);
        List.of("lost", "lost too").forEach(command -> cluster.propose(1, command));
        cluster.elect(2);
        List.of("x", "y").forEach(command -> cluster.propose(2, command));
        cluster.transfer(2, 3);
        cluster.heal();
        cluster.run(Cluster.ELECTION_TIMEOUT);
        assertThat(cluster.commands(1)).containsExactly("x", "y");
    }

    @Test
    void oldRequestThatComesLateDeletesNothing() { // duplicated-append
        var raft = follower(1);
        step(raft, append(1, 1, entry(2, 2), entry(3, 2), entry(4, 2)));
        var effects = step(raft, append(1, 1, entry(2, 2)));
        assertThat(effects.writes()).as(UNSAFE).doesNotHaveAnyElementsOfTypes(Effects.Write.Truncate.class);
        assertThat(raft.log().lastIndex()).isEqualTo(4);
        assertThat(effects.writes()).isEmpty();
        assertThat(sent(effects)).containsExactly(new AppendEntriesResponse.Accepted(1, 2, 2, 0, 2));
    }

    @Test
    void followerCommitsNoFurtherThanTheRequestReaches() {
        var raft = follower(1, 1, 1);
        step(raft, new AppendEntries(2, 1, 2, new LogPosition(2, 1), List.of(), 3, 0));
        assertThat(raft.log().commitIndex())
                .as(UNSAFE)
                .isLessThan(3); // the leader may have a different entry at index 3
    }

    @Test
    void followerCommitsAsFarAsTheRequestReachesIfTheLeaderHasCommittedMore() { // P Figure 2, AppendEntries 5.
        var raft = follower(1, 1, 1);
        step(raft, new AppendEntries(2, 1, 2, new LogPosition(2, 1), List.of(), 3, 0));
        assertThat(raft.log().commitIndex()).isEqualTo(2);
    }

    @Test
    void acknowledgementWaitsForTheDisk() {
        var effects = step(follower(), append(0, 0, entry(1, 2)));
        assertThat(effects.messages()).as(UNSAFE).doesNotHaveAnyElementsOfTypes(AppendEntriesResponse.Accepted.class);
        assertThat(effects.messages()).isEmpty();
        assertThat(effects.messagesWhenDurable()).containsExactly(new AppendEntriesResponse.Accepted(1, 2, 2, 0, 1));
    }

    @Test
    void leaderOfAnEarlierTermIsToldTheCurrentOne() { // P 5.1
        var raft = follower();
        step(raft, append(0, 0, entry(1, 2)));
        var effects = step(raft, new AppendEntries(3, 1, 1, LogPosition.ORIGIN, List.of(), 0, 0));
        assertThat(sent(effects)).containsExactly(new AppendEntriesResponse.Stale(1, 3, 2));
    }

    @Test
    void committedEntryIsNeverDeleted() {
        var raft = follower(1, 1);
        step(raft, new AppendEntries(2, 1, 2, new LogPosition(2, 1), List.of(), 2, 0));
        assertThatThrownBy(() -> step(raft, append(1, 1, entry(2, 2))))
                .isInstanceOf(Invariants.InvariantViolation.class)
                .hasMessageContaining("committed up to 2");
    }

    @Test
    void valueThatAMajorityHasReachedCanBeNegative() { // as System.nanoTime can
        assertThat(Configuration.of(1L, 2L, 3L).reachedByMajority(server -> -server))
                .isEqualTo(-2);
    }

    @Test
    void entriesArePipelinedWithoutWaitingForAnswersUpToTheWindow() {
        var raft = leaderOfThree();
        step(raft, new AppendEntriesResponse.Accepted(2, 1, 1, 0, 1));
        int window = raft.config().windows().maxInflightMessages();
        int sent = 0;
        for (int i = 1; i <= window + 10; i++) {
            var effects = new Effects();
            raft.step(0, new Input.Proposed(List.of(proposal(i))), effects);
            raft.replicate(0, effects);
            sent += appendsTo(2, effects).size();
        }
        assertThat(sent).isEqualTo(window);
        step(raft, new AppendEntriesResponse.Accepted(2, 1, 1, 0, 1 + window));
        var effects = new Effects();
        raft.replicate(0, effects);
        assertThat(appendsTo(2, effects))
                .singleElement()
                .extracting(a -> a.entries().size())
                .isEqualTo(10);
    }

    @Test
    void followerThatIsUnknownIsProbedWithOneMessage() {
        var raft = leaderOfThree();
        var effects = new Effects();
        raft.step(0, new Input.Proposed(List.of(proposal(1))), effects);
        raft.replicate(0, effects);
        var more = new Effects();
        raft.step(0, new Input.Proposed(List.of(proposal(2))), more);
        raft.replicate(0, more);
        assertThat(appendsTo(3, effects)).hasSize(1);
        assertThat(appendsTo(3, more)).isEmpty();
    }

    @Test
    void entriesThatAreNoLongerInMemoryComeFromDisk() {
        var cluster =
                Cluster.of(3, config -> config.withWindows(new RaftConfig.Windows(200, 256, 64 << 20, 64 << 20, 0)));
        cluster.elect(1);
        cluster.isolate(3L);
        for (int i = 0; i < 20; i++) {
            cluster.propose(1, "x" + i);
        }
        cluster.heal();
        cluster.run(java.time.Duration.ofMillis(500));
        assertThat(cluster.commands(3)).hasSize(20).isEqualTo(cluster.commands(1));
        assertThat(cluster.server(3).log().commitIndex()).isEqualTo(21);
    }

    @Test
    void leaderRefusesMoreThanItMayHoldUncommitted() {
        var cluster = Cluster.of(3, config -> config.withWindows(new RaftConfig.Windows(1 << 20, 8, 1 << 20, 300, 0)));
        cluster.elect(1);
        cluster.isolate(1L);
        for (int i = 0; i < 20; i++) {
            cluster.propose(1, "x" + i);
        }
        assertThat(cluster.refusals(1))
                .isNotEmpty()
                .allMatch(refused ->
                        ((Effects.Refused.ProposalRefused) refused).refusal() == Refusal.TOO_MANY_UNCOMMITTED);
        assertThat(cluster.server(1).log().uncommittedBytes()).isLessThan(400);
    }

    @Test
    void leaderIgnoresALateAnswerToARequestOfItsEarlierLeadership() {
        var raft = leaderOfTerm2WithEntryOfTerm1();
        step(raft, new AppendEntriesResponse.Stale(2, 1, 2)); // reached server 2 when that had voted in term 2 already
        assertThat(raft.isLeader()).isTrue();
    }

    private static ByteBuffer nothing() {
        return ByteBuffer.allocate(0);
    }

    private static Proposal proposal(long number) {
        return new Proposal(number, nothing());
    }

    private static LogEntry entry(long index, long term) {
        return new LogEntry(index, term, EntryType.COMMAND, 0, 0, nothing());
    }

    private static AppendEntries append(long prevIndex, long prevTerm, LogEntry... entries) {
        long term = Math.max(
                2,
                LongStream.of(prevTerm, entries.length == 0 ? 0 : entries[entries.length - 1].term())
                        .max()
                        .orElse(0));
        return new AppendEntries(2, 1, term, new LogPosition(prevIndex, prevTerm), List.of(entries), 0, 0);
    }

    /** Server 1 of three, whose log has entries of these terms. */
    private static Raft follower(long... terms) {
        return server(3, 1, terms);
    }

    private static Raft server(int size, long currentTerm, long... terms) {
        var config = RaftConfig.of(
                1, Configuration.of(LongStream.rangeClosed(1, size).boxed().toList()));
        var state = new PersistentState(Math.max(currentTerm, 0), 0, SnapshotMetadata.NONE, List.of(), 0, List.of(), 0);
        var raft = new Raft(config, state, new SplittableRandom(1), 0);
        for (int i = 0; i < terms.length; i++) {
            var prev = new LogPosition(i, i == 0 ? 0 : terms[i - 1]);
            step(
                    raft,
                    new AppendEntries(
                            2, 1, Math.max(terms[i], currentTerm), prev, List.of(entry(i + 1, terms[i])), 0, 0));
        }
        return raft;
    }

    private static Raft leader(int size, long... terms) {
        var raft = server(size, 0, terms);
        var effects = new Effects();
        raft.step(raft.nextDeadline(), new Input.Tick(), effects);
        for (long voter = 1; voter <= size; voter++) {
            step(raft, new PreVoteResponse(voter, 1, raft.currentTerm(), true));
        }
        long term = raft.currentTerm();
        for (long voter = 1; voter <= size; voter++) {
            step(raft, new RequestVoteResponse(voter, 1, term, true));
        }
        assertThat(raft.isLeader()).isTrue();
        return raft;
    }

    /** Leader of term 1. Nobody has acknowledged its first entry. */
    private static Raft leaderOfThree() {
        return leader(3);
    }

    private static Raft leaderOfTerm2WithEntryOfTerm1() {
        return leader(3, 1);
    }

    private static Effects step(Raft raft, Message message) {
        var effects = new Effects();
        raft.step(0, new Input.MessageReceived(message), effects);
        return effects;
    }
}
