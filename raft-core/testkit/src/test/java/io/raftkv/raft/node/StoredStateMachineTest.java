package io.raftkv.raft.node;

import static io.raftkv.raft.session.Sum.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.storage.FaultyDisk;
import io.raftkv.raft.internal.storage.FreeSpace;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.session.FileSum;
import io.raftkv.raft.session.Sum;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** States on disk, and what they have in common with large ones in memory. */
class StoredStateMachineTest {
    private final List<StoredStateMachine<?>> opened = new ArrayList<>();

    @TempDir
    Path directory;

    /** Saves this many random bytes, and checks them when it loads. */
    private record Noise(int size) implements State<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return command;
        }

        private byte[] content() {
            byte[] content = new byte[size];
            new Random(size).nextBytes(content);
            return content;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            try {
                out.write(content());
            } catch (RuntimeException e) {
                throw new IOException(e); // as serializers do
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            assertThat(Arrays.mismatch(((InputStream) in).readAllBytes(), content()))
                    .isNegative();
        }
    }

    @AfterEach
    void close() {
        opened.forEach(StoredStateMachine::close);
    }

    private StoredStateMachine<?> open(Disk disk, State<?> state) {
        opened.add(StoredStateMachine.of(disk, state));
        return opened.getLast();
    }

    private static SimulatedDisk disk(int seed) {
        return new SimulatedDisk("disk", new Random(seed)).withWindowsRules();
    }

    private static StoredStateMachine<?> applyUpTo(long last, StoredStateMachine<?> machine) {
        for (long index = machine.appliedIndex() + 1; index <= last; index++) {
            machine.apply(List.of(new LogEntry(index, 1, EntryType.COMMAND, 0, 0, bytes(1))));
        }
        return machine;
    }

    private static void send(Snapshot snapshot, StateMachine<?> to) {
        var receiver = to.receive(snapshot.manifest());
        for (long total = snapshot.manifest().totalBytes(); receiver.offset() < total; ) {
            var chunk = ByteBuffer.allocate((int) Math.min(100_003, total - receiver.offset()));
            snapshot.read(receiver.offset(), chunk);
            receiver.write(chunk.flip());
        }
        receiver.complete();
        receiver.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"power loss", "kill", "kill, restart, power loss"})
    @Tag("slow")
    void crashAtAnyStepKeepsWhatWasDurableAndAppliesNothingTwice(String crash) {
        var snapshot = applyUpTo(4, open(disk(0), new FileSum())).snapshot();
        long promised = 0;
        for (int changes = 0; promised < 5; changes++) {
            var power = disk(changes);
            var disk = new FaultyDisk(power);
            var machine = open(disk, new FileSum());
            boolean hasReceived = false;
            disk.losePowerAfterChanges(changes);
            try {
                applyUpTo(1, machine).persist();
                applyUpTo(2, machine).persist();
                send(snapshot, machine);
                hasReceived = true;
                machine.install(4);
                applyUpTo(5, machine).persist();
            } catch (FaultyDisk.PowerFailure now) {
                power.loseProcess();
            }
            promised = machine.durableIndex();
            long found = crash.contains("restart") ? open(power, new FileSum()).durableIndex() : 0;
            if (crash.contains("power loss")) {
                power.losePower();
            }

            var state = new FileSum();
            var restarted = open(power, state);
            assertThat(restarted.appliedIndex())
                    .isGreaterThanOrEqualTo(Math.max(promised, found))
                    .isEqualTo(state.value());
            if (restarted.appliedIndex() < 4) {
                if (!hasReceived) {
                    send(snapshot, restarted);
                }
                restarted.install(4);
            }
            applyUpTo(6, restarted).persist();
            assertThat(state.value()).isEqualTo(6);
            assertThat(power.list("state")).as("CURRENT and one checkpoint").hasSize(2);
        }
        snapshot.close();
    }

    @Test
    void filesThatTheStateHasLinkedAreNeverCopiedAndOthersNeverShared() throws IOException {
        var machine = applyUpTo(1, open(NioDisk.open(directory), new FileSum()));
        machine.persist();
        machine.close();
        applyUpTo(2, open(NioDisk.open(directory), new FileSum())).close();
        var state = new FileSum();
        open(NioDisk.open(directory), state);

        assertThat(state.value()).isEqualTo(1);
        assertThat(Files.isSameFile(directory.resolve("state/1/1"), directory.resolve("state/work/live/addends/.0")))
                .isTrue();
    }

    @Test
    void damageToAnyFileOfACheckpointIsFound() {
        for (String file : List.of("CURRENT", "1/contents", "1/1", "1/2")) {
            var disk = disk(0);
            applyUpTo(1, open(disk, new FileSum())).persist();
            disk.corrupt("state/" + file, 0);
            assertThatThrownBy(() -> open(disk, new FileSum()))
                    .hasMessageContainingAll("damaged", "Rebuild this member");
        }
    }

    @Test
    void damagedFileIsNotSentToOthers() throws IOException {
        var machine = applyUpTo(1, open(NioDisk.open(directory), new FileSum()));
        machine.persist();
        Files.writeString(directory.resolve("state/1/1"), "7");

        assertThatThrownBy(machine::snapshot).hasMessageContainingAll("addends/.0", "damaged");
    }

    @Test
    void linkedFileThatHasChangedKeepsTheLogFromBeingCompacted() throws IOException {
        var machine = applyUpTo(1, open(NioDisk.open(directory), new FileSum()));
        machine.persist();
        Files.writeString(directory.resolve("state/work/live/addends/.0"), "01");

        assertThatThrownBy(applyUpTo(2, machine)::persist).hasMessageContaining("hard link");
    }

    @Test
    void secondStartLeavesTheFilesOfARunningStateAlone() {
        var state = new FileSum();
        applyUpTo(2, open(NioDisk.open(directory), state));

        assertThatThrownBy(() -> open(NioDisk.open(directory), new FileSum())).hasMessageContaining("in use");
        assertThat(state.value()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void dataOfTheOtherKindOfStateIsRefused(boolean isOnDisk) {
        var disk = disk(0);
        var machine = applyUpTo(1, open(disk, isOnDisk ? new FileSum() : new Sum()));
        machine.persist();
        State<?> other = isOnDisk ? new Sum() : new FileSum();

        assertThatThrownBy(() -> open(disk, other)).hasMessageContaining("belongs to a state");
        assertThatThrownBy(() -> send(machine.snapshot(), open(disk(1), other)))
                .isInstanceOf(StorageException.NoSpace.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void stateIsNotSavedAfterItsApplyHasThrown(boolean isOnDisk) {
        var machine = applyUpTo(1, open(disk(0), isOnDisk ? new FileSum() : new Sum()));
        assertThatThrownBy(
                () -> machine.apply(List.of(new LogEntry(2, 1, EntryType.COMMAND, 0, 0, ByteBuffer.allocate(0)))));

        assertThatThrownBy(machine::persist).hasMessageContaining("has failed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void snapshotIsPostponedOnAFullDisk(boolean isOnDisk) {
        var disk = disk(0);
        var machine = applyUpTo(1, open(disk, isOnDisk ? new FileSum() : new Noise(1 << 20)));
        machine.space = new FreeSpace(disk, StorageOptions.DEFAULTS);
        disk.leaveRoomFor(StorageOptions.DEFAULTS.reserveBytes() / 2 + (isOnDisk ? 1 : 300_000));

        assertThatThrownBy(machine::snapshot).isInstanceOf(StorageException.NoSpace.class);
        assertThat(disk.paths()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_016, 262_135, 262_136, 262_137, 524_280, 1_000_000})
    void stateInMemoryOfAnySizeIsSavedSentAndLoaded(int size) {
        var disks = List.of(disk(0), disk(1));
        var leader = applyUpTo(1, open(disks.getFirst(), new Noise(size)));
        var follower = open(disks.getLast(), new Noise(size));
        leader.persist();
        try (var snapshot = leader.snapshot()) {
            send(snapshot, follower);
        }
        follower.install(1);

        for (var disk : disks) {
            assertThat(disk.paths()).containsExactly("state/state");
            disk.losePower();
            assertThat(open(disk, new Noise(size)).appliedIndex()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkpointWithoutSpaceLeavesNothingBehindAndSucceedsLater(boolean isOnDisk) {
        var disk = disk(0);
        var machine = applyUpTo(1, open(disk, isOnDisk ? new FileSum() : new Noise(1 << 20)));
        disk.leaveRoomFor(isOnDisk ? 1 : 300_000);

        assertThatThrownBy(machine::persist).isInstanceOf(StorageException.NoSpace.class);
        assertThat(disk.paths()).isEmpty();

        disk.leaveRoomFor(2 << 20);
        applyUpTo(2, machine).persist();
        assertThat(machine.durableIndex()).isEqualTo(2);
    }

    @Test
    void followerGetsTheLastCheckpointIfNoNewOneFits() {
        var machine = applyUpTo(1, open(NioDisk.open(directory), new FileSum()));
        machine.persist();
        var budget = disk(0);
        budget.leaveRoomFor(1);
        applyUpTo(10, machine).persist();
        applyUpTo(11, machine).space = new FreeSpace(budget, new StorageOptions(1 << 20, 1, 0));

        try (var snapshot = machine.snapshotForFollower()) {
            assertThat(snapshot.manifest().lastIncludedIndex()).isEqualTo(10);
        }
    }
}
