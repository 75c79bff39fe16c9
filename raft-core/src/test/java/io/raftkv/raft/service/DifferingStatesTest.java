package io.raftkv.raft.service;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.transport.proto.ClientProto.ChecksumResponse;
import io.raftkv.raft.internal.transport.proto.ClientProto.ComparisonReport;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftNodeConfig;
import io.raftkv.raft.node.StoredStateMachine;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.NioDisk;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DifferingStatesTest extends LoopbackServers {
    @Test
    void stateThatSavesNothingIsNotCompared() throws InterruptedException {
        create(1, FileSum::new);

        StateChecksums result = servers.get(1L).compareStates();

        assertThat(result.agree()).isFalse();
        assertThat(result.notCompared()).containsExactly(1L);
    }

    @Test
    @Tag("slow")
    void memberThatHasAskedForItAndDiffersFromAMajorityAnswersNothingUntilItIsEqualAgain() {
        create(3, Sum::new);
        var odd = new Sum();
        restart(3, odd, RaftServer.Builder::silenceIfStateDiffers)
                .propose(bytes(5))
                .join();
        servers.get(3L).node().query(() -> odd.apply(bytes(1))).join();
        await().until(
                        servers.get(1L)::compareStates,
                        result -> result.differ() && result.notCompared().isEmpty());

        var repaired = new Sum();
        var restarted = restart(3, repaired, RaftServer.Builder::silenceIfStateDiffers);
        for (var refused : List.of(
                restarted.query(ByteBuffer.allocate(0)),
                restarted.propose(bytes(1)),
                restarted.backup(directory.resolve("backup")))) {
            assertThatThrownBy(refused::join).hasMessageContaining("differs from that of a majority");
        }
        assertThat(client(CLUSTER, 3).query(ByteBuffer.allocate(0)).join()).isEqualTo(bytes(5));

        repaired.apply(bytes(-1));
        await().until(servers.get(1L)::compareStates, StateChecksums::agree);
        assertThat(valueAt(restarted)).isEqualTo(5);
    }

    /** Changes a state behind the log's back. */
    private void corrupt(long id, State<ByteBuffer> state) {
        assertThat(valueAt(servers.get(id))).isNotNegative();
        servers.get(id).node().query(() -> state.apply(bytes(1_000_000))).join();
    }

    /** A state on disk that can be compared. */
    private static final class ComparedFileSum extends FileSum {
        @Override
        public void save(DataOutput out) throws IOException {
            out.writeLong(value());
        }

        @Override
        public void load(DataInput in) throws IOException {
            var _ = in.readLong();
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void outvotedMemberAnswersOnlyFromTheMajoritysState(boolean isOnDisk, boolean isLeader) {
        var states = new ArrayList<State<ByteBuffer>>();
        Supplier<State<ByteBuffer>> fresh = isOnDisk ? ComparedFileSum::new : Sum::new;
        create(3, () -> {
            states.add(fresh.get());
            return states.getLast();
        });
        servers.get(1L).propose(bytes(5)).join();
        long leader = servers.get(1L).node().status().leader();
        long odd = isLeader ? leader : leader % 3 + 1;
        corrupt(odd, states.get((int) odd));

        awaitDifference();

        var answer = servers.get(odd).query(ByteBuffer.allocate(0));
        Path backup = directory.resolve("backup");
        var written = servers.get(odd).backup(backup);
        assertThat(answer.join()).isEqualTo(bytes(5));
        written.join();
        assertThat(servers.get(odd).propose(bytes(1)).join()).isEqualTo(bytes(6));
        assertThat(valueAt(restart(odd, fresh.get()))).isEqualTo(6);
        await().until(servers.get(1L)::compareStates, StateChecksums::agree);
        servers.values().forEach(RaftServer::close);
        builder(8, 1).initFromBackup(fresh.get(), backup);
        servers.put(1L, builder(8, 1).join(address(1)).start(fresh.get()));
        assertThat(valueAt(servers.get(1L))).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outvotedMemberIsNoSurvivorAndLoadsTheMajoritysStateAfterARestart(boolean isOnDisk) {
        Supplier<State<ByteBuffer>> fresh = isOnDisk ? ComparedFileSum::new : Sum::new;
        create(3, fresh);
        var odd = fresh.get();
        restart(3, odd, RaftServer.Builder::silenceIfStateDiffers)
                .propose(bytes(5))
                .join();
        corrupt(3, odd);
        awaitDifference();
        servers.get(3L).close();

        assertThatThrownBy(() -> builder(8, 4).initFromSurvivors(fresh, directory.resolve("7-3")))
                .hasMessageContaining("differs from that of a majority");
        assertThat(valueAt(restart(3, fresh.get()))).isEqualTo(5);
        assertThat(directory.resolve("7-3/DIVERGED")).doesNotExist();
    }

    /** A leader may repeat the offer of the snapshot with which this member has joined. */
    @Test
    void snapshotFromBeforeTheDifferenceIsNoRepair() {
        var sessions = new ClientSessions(new Sum());
        var machine = StoredStateMachine.of(NioDisk.open(directory), sessions);
        var _ = machine.apply(List.of(new LogEntry(10, 1, EntryType.COMMAND, 0, 0, bytes(5))));
        var service = new StateService(new Identity(CLUSTER, 1), machine, sessions);

        var accepted = service.accept(ComparisonReport.newBuilder()
                .setAnswer(service.checksumFrom(0))
                .setDiffers(true)
                .setIsOutvoted(true)
                .build());

        assertThat(accepted.getAnswer().getIndex()).isEqualTo(10);
        assertThat(machine.isRepairedBy(9)).isFalse();
        assertThat(machine.isRepairedBy(10)).isTrue();
    }

    /** Saves other bytes than its equals, as a {@code HashMap} may. */
    private record OtherBytes(Sum sum, int noise) implements State<ByteBuffer>, Queryable<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return sum.apply(command);
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            return sum.query(question);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(noise);
            sum.save(out);
        }

        @Override
        public void load(DataInput in) throws IOException {
            var _ = in.readInt();
            sum.load(in);
        }
    }

    @Test
    void falseAlarmsUnderLoadFailNoCommandAndApplyNoneTwice() {
        create(3, () -> new OtherBytes(new Sum(), 0));
        var meters = new SimpleMeterRegistry();
        RaftServer odd = restart(
                3,
                new OtherBytes(new Sum(), 1),
                builder -> builder.meters(meters)
                        .configureNode(node -> node.withPersistEvery(new RaftNodeConfig.PersistEvery(200, 1 << 20)))
                        .configureRaft(raft -> raft.withRetainedEntries(0)));
        var installed = meters.get("raft.snapshots.installed").counter();
        assertThat(valueAt(odd)).isZero();
        double enough = installed.count() + 3;
        var comparing = CompletableFuture.runAsync(
                () -> await().atMost(TIMEOUT)
                        .until(() -> servers.get(1L).compareStates().differ() && installed.count() >= enough),
                Thread::startVirtualThread);

        long sum = 0;
        while (!comparing.isDone()) {
            var atOthers = servers.get(1L).propose(bytes(1));
            odd.propose(bytes(1)).join();
            atOthers.join();
            sum += 2;
            assertThat(odd.query(ByteBuffer.allocate(0)).join()).isEqualTo(bytes(sum));
        }

        comparing.join();
    }

    @Test
    @Tag("slow")
    void cachedResultThatDiffersSilencesNobody() {
        create(3, Sum::new);
        var sum = new Sum();
        restart(3, new OtherResults(sum), RaftServer.Builder::silenceIfStateDiffers)
                .propose(bytes(5))
                .join();

        awaitDifference();

        await().ignoreExceptions()
                .until(() -> servers.get(3L).node().query(sum::value).join() == 5);
    }

    /** Saves the same bytes as a {@link Sum}, but has other results. */
    private record OtherResults(Sum sum) implements State<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return bytes(-sum.apply(command).getLong());
        }

        @Override
        public void save(DataOutput out) throws IOException {
            sum.save(out);
        }

        @Override
        public void load(DataInput in) throws IOException {
            sum.load(in);
        }
    }

    private void awaitDifference() {
        await().until(
                        servers.get(1L)::compareStates,
                        result -> result.differ() && result.notCompared().isEmpty());
    }

    @Test
    void silencedServerAnswersAgainIfThereIsNoMajorityToOutvoteIt() throws IOException {
        create(1, Sum::new);
        servers.get(1L).close();
        Path marker = Files.createFile(directory.resolve("7-1/DIVERGED"));

        assertThat(valueAt(restart(1, new Sum()))).isZero();
        assertThat(marker).doesNotExist();
    }

    @Test
    @Tag("slow")
    void serversThatAnEarlierReleaseHasAllSilencedReleaseEachOther() throws IOException {
        create(3, Sum::new);
        for (long id = 1; id <= 3; id++) {
            servers.get(id).close();
            Files.createFile(directory.resolve("7-" + id + "/DIVERGED"));
        }
        for (long id = 1; id <= 3; id++) {
            restart(id, new Sum());
        }

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> valueAt(servers.get(1L)) == 0);
    }

    private static ChecksumResponse answer(long server, long data, boolean isSilenced) {
        return ChecksumResponse.newBuilder()
                .setServer(server)
                .setChecksum(server)
                .setApplicationChecksum(data)
                .setHasDiverged(isSilenced)
                .build();
    }

    @Test
    void noSeriesOfComparisonsSilencesMoreThanAMinority() {
        var random = new SplittableRandom(1);
        for (int size = 3; size <= 6; size++) {
            List<Long> voters = LongStream.rangeClosed(1, size).boxed().toList();
            var silenced = new HashSet<Long>();
            int most = 0;
            for (int round = 0; round < 500; round++) {
                var silencing = new Silencing(
                        voters.stream()
                                .filter(id -> random.nextInt(8) > 0)
                                .map(id -> answer(id, random.nextInt(2), silenced.contains(id)))
                                .toList(),
                        voters);
                for (var answer : silencing.answers()) {
                    if (silencing.isOutvoted(answer)) {
                        silenced.add(answer.getServer());
                    } else if (silencing.isReleased(answer) && random.nextBoolean()) { // a report may be lost
                        silenced.remove(answer.getServer());
                    }
                }
                most = Math.max(most, silenced.size());
            }
            assertThat(most).isEqualTo((size - 1) / 2);
        }
    }

    @Test
    void serversAreReleasedIfTheyAreNoLongerAMinority() {
        var silencing = new Silencing(List.of(answer(1, 7, false), answer(2, 8, true)), List.of(1L, 2L));

        assertThat(silencing.isReleased(answer(2, 8, true))).isTrue();
    }
}
