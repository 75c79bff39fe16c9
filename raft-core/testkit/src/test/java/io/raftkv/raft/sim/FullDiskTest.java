package io.raftkv.raft.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.ProposalsRefused;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future.State;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What servers do whose disks have filled up, and how they get out of it. */
@ExtendWith(SilentNodes.class)
class FullDiskTest {

    private static final long RESERVE_BYTES = 64 << 20;
    private static final long WRITE = 1;
    private static final long MAKES_ROOM = -1; // as Journal has it
    private static final int WRITES = 100;
    private static final long QUESTION_OF_BUILD_1814 = 0x5ca1_ab1e_0000_0002L;

    private final Simulation simulation = new Simulation(1);
    private final Map<Long, Journal> journals = new HashMap<>();
    private int refusals;
    private Duration giveUpAfter = Duration.ofSeconds(10);

    @Test
    void diskThatFilledUpSlowlyTakesWritesAgainWhenThereIsRoom() {
        var cluster = cluster(1);
        for (long left : new long[] {RESERVE_BYTES + 4096, RESERVE_BYTES, 0}) {
            cluster.disk(1).leaveRoomFor(left);
            simulation.runFor(Duration.ofSeconds(2));
            assertThat(answerTo(cluster, WRITE).exceptionNow()).isInstanceOf(RaftException.DiskFull.class);

            cluster.disk(1).repair();
            simulation.runFor(Duration.ofSeconds(2));
            assertThat(answerTo(cluster, WRITE)).isCompleted();
        }
    }

    @Test
    void commandsThatMakeRoomGoThroughWhenAllDisksAreNearlyFull() {
        var cluster = cluster(3);
        cluster.ids().forEach(id -> cluster.disk(id).leaveRoomFor(RESERVE_BYTES / 2));
        simulation.runFor(Duration.ofSeconds(10)); // each has handed the leadership over once
        for (long server : cluster.ids()) {
            CompletableFuture<Long> write = cluster.node(server).propose(command(WRITE));
            CompletableFuture<Long> makesRoom = cluster.node(server).propose(command(MAKES_ROOM));
            simulation.runFor(Duration.ofSeconds(5));
            assertThat(write.exceptionNow()).isInstanceOf(RaftException.DiskFull.class);
            assertThat(makesRoom).isCompleted();
        }
    }

    /** The followers have too little room for the leader's writes, but enough for what makes room. */
    @ParameterizedTest
    @CsvSource({"3, 2, 0", "3, 1, 1", "5, 3, 0", "5, 2, 1", "2, 1, 0"})
    void allServersRefuseWritesThatNoMajorityCouldStore(int size, int full, int down) {
        var cluster = cluster(size);
        var followers = followersOf(cluster);
        followers.subList(0, full).forEach(id -> cluster.disk(id).leaveRoomFor(RESERVE_BYTES / 2));
        followers.subList(full, full + down).forEach(cluster::crash);
        simulation.runFor(Duration.ofSeconds(3));
        var running = cluster.ids().stream().filter(cluster::isRunning).toList();
        for (long server : running) {
            assertThat(answerTo(cluster, server, WRITE).exceptionNow())
                    .isInstanceOf(RaftException.DiskFull.class)
                    .hasMessageContaining("Free some space");
            assertThat(answerTo(cluster, server, MAKES_ROOM)).isCompleted();
        }

        cluster.disk(followers.getFirst()).repair();
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(answerTo(cluster, cluster.leaders().getFirst(), WRITE)).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "5, 2"})
    void fullMinorityPreventsNoWrite(int size, int full) {
        var cluster = cluster(size);
        var followers = followersOf(cluster);
        followers.subList(0, full).forEach(id -> cluster.disk(id).leaveRoomFor(RESERVE_BYTES / 2));
        for (int i = 0; i < WRITES; i++) {
            assertThat(answerTo(cluster, followers.getLast(), WRITE)).isCompleted();
            simulation.runFor(Duration.ofMillis(50));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void noticesOfFullDisksCountOnlyInTheirOwnTerm(int termsAgo, boolean isRefused) {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long term = cluster.node(leader).status().term() - termsAgo;
        for (long follower : followersOf(cluster)) {
            var notice = new Notice(follower, leader, term, Notice.Kind.DISK_FULL, List.of());
            cluster.network().send(new Packet.OfMessage(notice));
        }
        simulation.runFor(Duration.ofMillis(100));

        assertThat(answerTo(cluster, leader, WRITE).state()).isEqualTo(isRefused ? State.FAILED : State.SUCCESS);
    }

    /** That build sends its notices as refusals of nothing, and as a read whose id contains an index. */
    @Test
    void noticesOfBuild1814RefuseNoWriteAndAnswerNoRead() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long follower = followersOf(cluster).getFirst();
        long term = cluster.node(leader).status().term();
        assertThat(answerTo(cluster, leader, WRITE)).isCompleted();
        long written = cluster.node(leader).status().commitIndex();
        cluster.network()
                .hold(packet -> packet instanceof Packet.OfMessage(ForwardedRead read)
                        && read.from() == follower
                        && !isQuestion(read));
        CompletableFuture<Long> read = cluster.node(follower).read();
        simulation.runFor(Duration.ofMillis(10));

        for (long other : followersOf(cluster)) {
            sendNoticesOfBuild1814(cluster, other, leader, term);
            sendNoticesOfBuild1814(cluster, leader, other, term);
        }
        simulation.runFor(Duration.ofMillis(100));
        assertThat(read).isNotDone();

        cluster.network().release();
        simulation.runFor(Duration.ofMillis(100));
        assertThat(read.resultNow()).isGreaterThanOrEqualTo(written);
        for (long server : cluster.ids()) {
            assertThat(answerTo(cluster, server, WRITE)).isCompleted();
            assertThat(cluster.node(server).status().term()).isEqualTo(term);
        }
    }

    private static boolean isQuestion(ForwardedRead read) {
        return read.readId() == QUESTION_OF_BUILD_1814;
    }

    private static void sendNoticesOfBuild1814(SimulatedCluster<Long> cluster, long from, long to, long term) {
        List.<Message>of(
                        new ProposalsRefused(from, to, term, List.of(), Refusal.TOO_MANY_UNCOMMITTED),
                        new ForwardedReadResponse.Refused(from, to, term, 0),
                        new ForwardedRead(from, to, term, QUESTION_OF_BUILD_1814),
                        new ForwardedReadResponse.Granted(from, to, term, QUESTION_OF_BUILD_1814, 0))
                .forEach(notice -> cluster.network().send(new Packet.OfMessage(notice)));
    }

    @Test
    void writeThatAFollowerForwardsBeforeItKnowsIsRefused() {
        var cluster = cluster(5);
        long follower = followersOf(cluster).getLast();
        cluster.network().hold(packet -> packet.to() == follower && packet instanceof Packet.OfMessage(Notice notice));
        fillAllFollowersButTheLast(cluster);
        cluster.network().held().forEach(cluster.network()::drop);
        var isForwarded = new AtomicBoolean();
        cluster.network().observe((packet, arrival) -> isForwarded.compareAndSet(false, isForward(packet)));

        CompletableFuture<Long> write = cluster.node(follower).propose(command(WRITE));
        CompletableFuture<Long> makesRoom = cluster.node(follower).propose(command(MAKES_ROOM));
        simulation.runUntil(isForwarded::get, Duration.ofSeconds(1));
        cluster.network().release();
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(write.exceptionNow()).isInstanceOf(RaftException.DiskFull.class);
        assertThat(makesRoom).isCompleted();
    }

    @Test
    void lateCopyOfARefusedWriteIsNotTakenWhenThereIsRoomAgain() {
        var cluster = cluster(5);
        List<Long> refused = observeRefusals(cluster);
        Packet forward = holdForwardedWrite(cluster);
        fillAllFollowersButTheLast(cluster);
        cluster.network().deliverCopy(forward);
        simulation.runFor(Duration.ofSeconds(1));
        assertThat(refused).hasSize(1);
        cluster.ids().forEach(id -> cluster.disk(id).repair());
        simulation.runFor(Duration.ofSeconds(3));

        cluster.network().deliver(forward);

        assertThat(answerTo(cluster, forward.to(), WRITE + 1)).isCompleted();
        assertThat(journals.get(forward.to()).commandIds()).containsExactly(WRITE + 1);
    }

    @Test
    void lateCopyOfATakenWriteIsNotRefused() {
        var cluster = cluster(5);
        Packet forward = holdForwardedWrite(cluster);
        cluster.network().deliverCopy(forward);
        fillAllFollowersButTheLast(cluster);
        List<Long> refused = observeRefusals(cluster);

        cluster.network().deliver(forward);
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(journals.get(forward.to()).commandIds()).containsExactly(WRITE);
        assertThat(refused).isEmpty();
    }

    @Test
    void restartedLeaderRefusesNoCopyOfWhatItMayHaveTakenBefore() {
        var cluster = cluster(5);
        Packet forward = holdForwardedWrite(cluster);
        cluster.network().deliverCopy(forward);
        simulation.runFor(Duration.ofSeconds(1));
        cluster.crash(forward.to());
        cluster.disk(forward.to()).leaveRoomFor(RESERVE_BYTES / 2);
        cluster.restart(forward.to());
        simulation.runFor(Duration.ofSeconds(5));
        List<Long> refused = observeRefusals(cluster);

        cluster.network().deliver(forward);
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(refused).isEmpty();
    }

    @Test
    void busyLeaderIsNoFullDiskForWhatMakesRoom() {
        var cluster = cluster(3);
        long follower = followersOf(cluster).getLast();
        cluster.disk(follower).leaveRoomFor(RESERVE_BYTES / 2);
        simulation.runFor(Duration.ofSeconds(2));
        cluster.network().hold(FullDiskTest::isForward);
        CompletableFuture<Long> makesRoom = cluster.node(follower).propose(command(MAKES_ROOM));
        simulation.runFor(Duration.ofMillis(100));
        var sent = (ForwardedProposals)
                ((Packet.OfMessage) cluster.network().held().getFirst()).message();

        var numbers = List.of(sent.proposals().getFirst().number());
        cluster.network()
                .send(new Packet.OfMessage(
                        new ProposalsRefused(sent.to(), follower, sent.term(), numbers, Refusal.TOO_MANY_UNCOMMITTED)));
        simulation.runFor(Duration.ofMillis(100));

        assertThat(makesRoom.exceptionNow()).isInstanceOf(RaftException.Overloaded.class);
    }

    private static List<Long> observeRefusals(SimulatedCluster<Long> cluster) {
        var refused = new ArrayList<Long>();
        cluster.network().observe((packet, arrival) -> {
            if (packet instanceof Packet.OfMessage(ProposalsRefused refusal)) {
                refused.addAll(refusal.numbers());
            } else if (packet instanceof Packet.OfMessage(Notice notice)) {
                refused.addAll(notice.refused());
            }
        });
        return refused;
    }

    private Packet holdForwardedWrite(SimulatedCluster<Long> cluster) {
        cluster.network().hold(FullDiskTest::isForward);
        cluster.node(followersOf(cluster).getLast()).propose(command(WRITE));
        simulation.runFor(Duration.ofMillis(100));
        return cluster.network().held().getFirst();
    }

    private static boolean isForward(Packet packet) {
        return packet instanceof Packet.OfMessage(ForwardedProposals proposals);
    }

    private void fillAllFollowersButTheLast(SimulatedCluster<Long> cluster) {
        followersOf(cluster).subList(0, 3).forEach(id -> cluster.disk(id).leaveRoomFor(RESERVE_BYTES / 2));
        simulation.runFor(Duration.ofSeconds(3));
    }

    @Test
    void writesThatTheLeaderTookBeforeItKnewDoNotBlockWhatMakesRoom() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        followersOf(cluster).forEach(id -> cluster.disk(id).leaveRoomFor(RESERVE_BYTES / 2));
        followersOf(cluster).forEach(cluster::crash); // so that they measure before the first entry arrives
        CompletableFuture<Long> write = cluster.node(leader).propose(command(WRITE));
        simulation.runFor(Duration.ofMillis(10));
        followersOf(cluster).forEach(cluster::restart);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(write).isCompleted();
        assertThat(answerTo(cluster, leader, MAKES_ROOM)).isCompleted();
    }

    @Test
    void followerThatDeclinesItsSnapshotsNeverCountsAsHavingRoom() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long behind = leaveBehindTheLog(cluster);
        cluster.restart(behind);
        journals.get(behind).beforeSnapshot = this::refuse;
        cluster.disk(6 - leader - behind).leaveRoomFor(RESERVE_BYTES / 2);
        simulation.runFor(Duration.ofSeconds(3));
        for (int i = 0; i < 3_000; i++) {
            assertThat(answerTo(cluster, leader, WRITE).exceptionNow()).isInstanceOf(RaftException.DiskFull.class);
            simulation.runFor(Duration.ofMillis(10));
        }
        assertThat(refusals).isGreaterThan(2);
    }

    @Test
    void followerThatIsNotNeededKeepsItsReserveForASnapshot() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        var followers = followersOf(cluster);
        cluster.disk(followers.getFirst()).leaveRoomFor(RESERVE_BYTES / 2);
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(answerTo(cluster, leader, WRITE)).isCompleted();

        cluster.disk(followers.getLast()).leaveRoomFor(RESERVE_BYTES / 2);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(answerTo(cluster, leader, MAKES_ROOM)).isCompleted();
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(journals.get(followers.getFirst()).commandIds()).isEmpty();
    }

    @Test
    void whatMakesRoomLeavesTheLastQuarterOfTheReserveAlone() {
        var cluster = cluster(1);
        cluster.disk(1).leaveRoomFor(RESERVE_BYTES / 4);
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(answerTo(cluster, MAKES_ROOM).exceptionNow()).isInstanceOf(RaftException.DiskFull.class);
    }

    @Test
    void serverWithoutRoomSaysHowFarItIsBehindUntilItHasCaughtUp() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long full = leader % 3 + 1;
        cluster.disk(full).leaveRoomFor(0);
        simulation.runFor(Duration.ofSeconds(2));
        for (int i = 0; i < 20; i++) {
            cluster.node(leader).propose(command(WRITE));
        }
        simulation.runFor(Duration.ofSeconds(2));
        assertThat(cluster.node(full).entriesBehind()).as("so far").isZero();
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(cluster.node(full).entriesBehind()).isGreaterThanOrEqualTo(20);
        assertThat(cluster.node(leader).entriesBehind()).isZero();

        cluster.disk(full).repair();
        simulation.runFor(Duration.ofSeconds(10));
        assertThat(cluster.node(full).entriesBehind()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void serverWithoutRoomForASnapshotLivesAndTriesAgain(boolean isLeader) {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long behind = leaveBehindTheLog(cluster);
        cluster.restart(behind);
        journals.get(isLeader ? leader : behind).beforeSnapshot = this::refuse;
        simulation.runFor(Duration.ofMinutes(5));
        assertThat(refusals).isBetween(2, 31);
        assertThat(cluster.ids()).allMatch(cluster::isRunning);
        assertThat(cluster.leaders()).containsExactly(leader);

        journals.values().forEach(journal -> journal.beforeSnapshot = () -> {});
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(journals.get(behind).commandIds()).hasSize(WRITES);
    }

    /** The state may have shrunk meanwhile. */
    @Test
    void snapshotThatKeepsBeingDeclinedIsReplacedAboutOnceAMinute() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long behind = leaveBehindTheLog(cluster);
        var taken = new AtomicInteger();
        journals.get(leader).beforeSnapshot = taken::incrementAndGet;
        cluster.restart(behind);
        journals.get(behind).beforeSnapshot = this::refuse;
        simulation.runFor(Duration.ofMinutes(5));
        assertThat(taken.get()).isBetween(4, 6);
    }

    @Test
    void formerLeaderStopsTryingToTakeASnapshot() {
        var cluster = cluster(3);
        long leader = cluster.leaders().getFirst();
        long behind = leaveBehindTheLog(cluster);
        journals.get(leader).beforeSnapshot = this::refuse;
        cluster.restart(behind);
        assertThat(simulation.runUntil(() -> refusals == 1, Duration.ofSeconds(5)))
                .isTrue();

        cluster.node(leader).transferLeadership(6 - leader - behind);
        simulation.runFor(Duration.ofMinutes(5));
        assertThat(refusals).isEqualTo(1);
        assertThat(journals.get(behind).commandIds()).hasSize(WRITES);
    }

    @Test
    void transferStopsWhenTheDiskFillsUpAndResumesWhenTheRestFits() {
        var cluster = cluster(3);
        long behind = beginTransfer(cluster);
        var journal = journals.get(behind);
        int missing = journal.arriving.remaining();
        cluster.disk(behind).leaveRoomFor(RESERVE_BYTES / 2 + missing - 1);
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(journal.arriving.remaining()).isEqualTo(missing);

        cluster.disk(behind).leaveRoomFor(RESERVE_BYTES / 2 + missing);
        assertThat(simulation.runUntil(() -> !journal.arriving.hasRemaining(), Duration.ofSeconds(30)))
                .isTrue();
    }

    @Test
    void partOfASnapshotIsDeletedForItsSuccessorEvenIfTheDiskIsFull() {
        var cluster = cluster(3);
        long behind = beginTransfer(cluster);
        cluster.disk(behind).leaveRoomFor(RESERVE_BYTES / 4);
        assertThat(answerTo(cluster, cluster.leaders().getFirst(), WRITE)).isCompleted();
        simulation.runFor(Duration.ofMinutes(2));
        assertThat(journals.get(behind).arriving.position()).isZero();
    }

    @Test
    void abandonedTransferIsClosed() {
        var cluster = cluster(3);
        long behind = beginTransfer(cluster);
        cluster.ids().stream().filter(id -> id != behind).forEach(cluster::crash);
        simulation.runFor(Duration.ofSeconds(50));
        assertThat(journals.get(behind).isReceiving).isTrue();
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(journals.get(behind).isReceiving).isFalse();
    }

    @Test
    void transferThatIsNeverGivenUpDoesNotCountAsAbandoned() {
        giveUpAfter = Duration.ofDays(60 * 365);
        long behind = beginTransfer(cluster(3));
        simulation.runFor(Duration.ofSeconds(20));
        assertThat(journals.get(behind).commandIds()).hasSize(WRITES);
    }

    /** Returns a follower that has received a part of a snapshot. */
    private long beginTransfer(SimulatedCluster<Long> cluster) {
        long behind = leaveBehindTheLog(cluster);
        cluster.restart(behind);
        assertThat(simulation.runUntil(() -> journals.get(behind).arriving.position() > 1024, Duration.ofSeconds(10)))
                .isTrue();
        return behind;
    }

    private void refuse() {
        refusals++;
        throw new StorageException.NoSpace("too large");
    }

    /** Stops a follower, and lets the others discard entries that it lacks. Returns its id. */
    private long leaveBehindTheLog(SimulatedCluster<Long> cluster) {
        long leader = cluster.leaders().getFirst();
        long behind = leader % 3 + 1;
        cluster.crash(behind);
        for (int i = 0; i < WRITES; i++) {
            cluster.node(leader).propose(command(WRITE));
            simulation.runFor(Duration.ofMillis(100));
        }
        new FaultInjector(simulation, cluster).inject(Fault.parse("snapshot-now all"));
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(cluster.node(leader).raft().log().firstIndex()).isGreaterThan(2);
        return behind;
    }

    private SimulatedCluster<Long> cluster(int size) {
        // A transfer of the journal takes a few seconds.
        var slowly = new RaftNodeConfig.Snapshots(256, 256, 1024, giveUpAfter, 1 << 30);
        var cluster = new SimulatedCluster<>(
                simulation,
                size,
                new Trace(0),
                (id, disk) -> journals.compute(id, (same, former) -> new Journal()),
                config -> config.withSnapshots(slowly));
        simulation.runUntil(() -> cluster.leaders().size() == 1, Duration.ofSeconds(20));
        simulation.runFor(Duration.ofSeconds(1));
        return cluster;
    }

    private CompletableFuture<Long> answerTo(SimulatedCluster<Long> cluster, long command) {
        return answerTo(cluster, 1, command);
    }

    private static List<Long> followersOf(SimulatedCluster<Long> cluster) {
        return cluster.ids().stream()
                .filter(id -> !cluster.leaders().contains(id))
                .toList();
    }

    private CompletableFuture<Long> answerTo(SimulatedCluster<Long> cluster, long server, long command) {
        CompletableFuture<Long> answer = cluster.node(server).propose(command(command));
        simulation.runUntil(answer::isDone, Duration.ofSeconds(10));
        return answer;
    }

    private static ByteBuffer command(long id) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, id);
    }
}
