package io.raftkv.raft.core;

import static io.raftkv.raft.core.RefereedCluster.within;

import io.raftkv.raft.core.MembershipChange.Step.AddVoter;
import io.raftkv.raft.core.MembershipChange.Step.Remove;
import io.raftkv.raft.core.RaftConfig.Elections;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Five servers return to the same roles in later terms, where their earlier knowledge no longer holds. The assertions are
 * in {@link Referee}, which checks every step.
 */
class ManyTermsTest {

    private static final List<Long> ALL = group(1, 2, 3, 4, 5);

    /** Some are negative, some are equal as an int, as a double or by their hash codes, and one is 0 as an int. */
    private static final List<Long> LARGE_IDS = List.of(
            0xA5A5_0001_8000_0007L,
            0x7A5A_0002_8000_0007L,
            0xA5A5_0001_8000_0047L,
            0x25A5_0006_0000_0000L,
            0x8000_0003_8000_0007L);

    private RefereedCluster cluster;
    private Random random;
    private List<Long> ids;

    @Test
    void candidateCountsOnlyTheVotesOfItsCurrentElection() { // P 5.2
        start(Elections.WITHOUT_PRE_VOTE);
        cluster.campaign(group(1, 2));
        cluster.campaign(group(1, 3));
        cluster.elect(group(5, 1));
        cluster.campaign(group(1, 4));
        cluster.campaign(group(1, 2, 3));
        cluster.campaign(group(1, 5));
        cluster.recover();
    }

    @Test
    void voterHasOneVoteInEachTermWhetherItRestartsOrNot() { // P 5.2
        start(Elections.WITHOUT_PRE_VOTE);
        for (int term = 1; term <= 4; term++) {
            cluster.campaign(group(1, 3));
            if (term % 2 == 0) {
                cluster.restart(3);
            }
            cluster.campaign(group(2, 3));
        }
        cluster.recover();
    }

    @Test
    void preCandidateCountsOnlyThePromisesOfItsCurrentRound() { // D 9.6
        start(Elections.WITH_PRE_VOTE);
        cluster.campaign(group(1, 2));
        cluster.campaign(group(1, 3));
        lead(group(5, 1, 2));
        cluster.campaign(group(1, 4));
        cluster.recover();
    }

    @Test
    void leaderCountsOnlyTheAcknowledgementsOfItsCurrentTerm() { // P Figure 2, volatile state on leaders
        replaceEntriesOfServer1();
        cluster.elect(group(1, 3, 4));
        cluster.deliver(group(1, 3));
        cluster.recover();
    }

    @Test
    void followerComparesItsLogAgainWithEachLeader() { // P 5.3
        replaceEntriesOfServer1();
        long term = cluster.server(5).currentTerm();
        cluster.receive(new AppendEntries(5, 2, term, cluster.server(5).log().positionAt(1), List.of(), 2, 0));
        cluster.receive(new AppendEntries(
                5, 2, term, LogPosition.ORIGIN, cluster.server(5).log().entries(1, 2, Long.MAX_VALUE), 2, 0));
        cluster.recover();
    }

    @Test
    void entryIsReplacedAsOftenAsItConflicts() { // P 5.3
        start(Elections.WITHOUT_PRE_VOTE);
        lead(ALL);
        for (int leader : List.of(1, 5, 1, 5)) {
            cluster.elect(group(leader, 3, 4));
            cluster.deliver(group(leader, 2));
        }
        cluster.recover();
    }

    @Test
    void leaderCountsOnlyTheConfirmationsOfItsCurrentTermAndRound() { // D 6.4
        start(Elections.WITH_PRE_VOTE);
        for (int follower = 2; follower <= 4; follower++) {
            lead(ALL);
            for (List<Long> reached : List.of(group(1, follower), ALL, group(1, 5), ALL)) {
                cluster.read(1);
                cluster.timeOut(1);
                cluster.deliver(reached);
            }
        }
    }

    @Test
    void formerLeaderMustCommitInItsNewTermBeforeItReadsOrChangesMembers() { // P 8
        start(Elections.WITH_PRE_VOTE);
        lead(ALL);
        cluster.addOrRemove(1, 5);
        cluster.deliver(group(1));
        cluster.elect(ALL);
        cluster.read(1);
        cluster.deliver(ALL);
        cluster.recover();
    }

    @Test
    void eachLeadershipEarnsAndLosesItsOwnLease() { // D 6.4.1
        cluster = new RefereedCluster(ALL, Elections.WITH_PRE_VOTE, 1, true);
        for (long target : group(2, 2, 3)) {
            cluster.elect(ALL);
            cluster.read(1);
            cluster.recover();
            cluster.give(1, new Input.TransferRequested(target));
            cluster.read(1);
            cluster.deliver(ALL);
            cluster.restart(4);
        }
    }

    @Test
    void eachChangeOfMembersBeginsWithThePresentOnes() { // P 6
        start(Elections.WITH_PRE_VOTE);
        for (int term = 0; term < 2; term++) {
            lead(ALL);
            cluster.change(1, new Remove(4), new Remove(5));
            cluster.recover();
            cluster.change(1, new AddVoter(4, ""), new AddVoter(5, ""), new Remove(2), new Remove(3));
            cluster.recover();
            cluster.change(1, new AddVoter(2, ""), new AddVoter(3, ""), new Remove(1));
            cluster.recover();
            cluster.addOrRemove(cluster.latestLeader(), 1);
            cluster.recover();
        }
    }

    @Test
    void snapshotReplacesTheEntriesAndMembersOfAnEarlierTerm() { // P 7
        start(Elections.WITH_PRE_VOTE);
        lead(ALL);
        for (int i = 0; i < 3; i++) {
            cluster.write(1);
        }
        cluster.addOrRemove(1, 5);
        lead(group(5, 3, 4));
        cluster.write(5);
        cluster.deliver(group(5, 3, 4));
        cluster.compact(5);
        cluster.recover();
    }

    @Test
    void eachTransferBeginsAnew() { // D 3.10
        start(Elections.WITH_PRE_VOTE);
        lead(ALL);
        for (long target : group(2, 2, 3)) {
            cluster.write(1);
            cluster.give(1, new Input.TransferRequested(target));
            cluster.deliver(message -> !(message instanceof TimeoutNow), () -> false);
            cluster.recover();
        }
        for (long target : group(2, 1, 2, 1)) {
            cluster.give(cluster.latestLeader(), new Input.TransferRequested(target));
            cluster.deliver(ALL);
        }
    }

    @Test
    void followerCatchesUpByASnapshotAsOftenAsItFallsBehind() { // P 7
        start(Elections.WITH_PRE_VOTE);
        for (int leader : List.of(1, 2, 1)) {
            lead(group(leader, 1, 2, 3, 4));
            cluster.addOrRemove(leader, 4);
            for (int snapshots = 0; snapshots < 2; snapshots++) {
                cluster.write(leader);
                cluster.deliver(group(1, 2, 3, 4));
                cluster.compact(leader);
                cluster.timeOut(leader);
                cluster.deliver(ALL);
            }
        }
        cluster.restart(5);
        cluster.recover();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24})
    void rulesHoldInEveryTermWhateverHappenedBefore(int seed) { // P Figure 2
        start(ALL, seed);
        playAtRandom();
    }

    @ParameterizedTest
    @ValueSource(
            ints = {25, 26, 27, 28, 29, 30, 31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41, 42, 43, 44, 45, 46, 47, 48})
    void rulesHoldWithLargeAndNegativeIdsAndLargeTerms(int seed) { // P Figure 2
        start(LARGE_IDS, seed);
        for (long id : ids) {
            long other = ids.get(id == ids.getFirst() ? 1 : 0);
            cluster.receive(
                    new AppendEntriesResponse.Stale(other, id, seed % 4 < 2 ? Integer.MAX_VALUE - 2 : 7_000_000_000L));
        }
        playAtRandom();
    }

    private void start(Elections elections) {
        cluster = new RefereedCluster(ALL, elections, 1, false);
    }

    private void start(List<Long> servers, int seed) {
        random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        ids = new ArrayList<>(servers);
        Collections.shuffle(ids, random);
        cluster = new RefereedCluster(
                ids,
                seed % 2 == 0 ? Elections.WITH_PRE_VOTE : Elections.WITHOUT_PRE_VOTE,
                seed % 3 == 0 ? 1 : 1 << 20,
                false);
    }

    /** Afterwards only server 2 still has the entries that it has acknowledged to server 1. */
    private void replaceEntriesOfServer1() {
        start(Elections.WITHOUT_PRE_VOTE);
        lead(ALL);
        for (int i = 0; i < 3; i++) {
            cluster.write(1);
        }
        cluster.deliver(group(1, 2));
        cluster.write(1);
        cluster.deliver(group(1)); // lost, so server 2 rejects the next heartbeat
        cluster.timeOut(1);
        cluster.deliver(group(1, 2));
        cluster.campaign(group(1));
        cluster.campaign(group(5, 1));
        lead(group(5, 3, 4, 1));
    }

    private void lead(List<Long> group) {
        cluster.elect(group);
        cluster.deliver(group);
    }

    private static List<Long> group(int... servers) {
        return IntStream.of(servers).asLongStream().boxed().toList();
    }

    // Random runs.

    /** Each run has only some kinds of moves, so that these repeat often. */
    private void playAtRandom() {
        List<Consumer<Long>> moves = new ArrayList<>(List.of(
                leader -> cluster.campaign(groupOf(anyServer(), 2)),
                leader -> cluster.write(anyServer()),
                cluster::read,
                leader -> cluster.restart(anyServer()),
                leader -> groupOf(leader, 3).forEach(cluster::compact),
                leader -> cluster.addOrRemove(leader, anyServer()),
                leader -> cluster.give(leader, new Input.TransferRequested(anyServer())),
                leader -> cluster.timeOut(anyServer()),
                leader -> repeatEarlierMessages()));
        Collections.shuffle(moves, random);
        moves.subList(5, moves.size()).clear();
        moves.addAll(List.of(cluster::write, cluster::timeOut));
        int percentInMinority = random.nextInt(80); // the more, the more often logs conflict
        for (int election = 0; election < 18; election++) {
            cluster.elect(groupOf(anyServer(), 3 + random.nextInt(3)));
            for (int left = random.nextInt(10); left > 0; left--) {
                long leader = cluster.latestLeader();
                moves.get(random.nextInt(moves.size())).accept(leader);
                boolean endsEarly = random.nextInt(3) == 0;
                cluster.deliver(
                        within(groupOf(leader, random.nextInt(100) < percentInMinority ? 2 : 2 + random.nextInt(4))),
                        () -> endsEarly && random.nextInt(6) == 0);
            }
        }
        cluster.recover();
    }

    private void repeatEarlierMessages() {
        List<Message> earlier = cluster.earlierMessages();
        for (int i = 0; i < 8 && !earlier.isEmpty(); i++) {
            cluster.receive(earlier.get(earlier.size() - 1 - random.nextInt(Math.min(earlier.size(), 80))));
        }
    }

    /** Mostly one of the same two, so that a server often has a role that it had before. */
    private long anyServer() {
        return ids.get(random.nextInt(random.nextBoolean() ? 2 : ids.size()));
    }

    private List<Long> groupOf(long first, int size) {
        var group = new ArrayList<>(ids);
        Collections.shuffle(group, random);
        Collections.swap(group, 0, group.indexOf(first));
        return group.subList(0, size);
    }
}
