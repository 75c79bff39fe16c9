package io.raftkv.raft.internal.storage;

import static io.raftkv.raft.internal.storage.StoredServer.IDENTITY;
import static io.raftkv.raft.internal.storage.StoredServer.all;
import static io.raftkv.raft.internal.storage.StoredServer.entries;
import static io.raftkv.raft.internal.storage.StoredServer.snapshot;
import static io.raftkv.raft.internal.storage.StoredServer.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A segment that small batches have filled with padding is written again, a step with each sync. */
class RepackingTest {
    private static final StorageOptions FOUR_STEPS = new StorageOptions(1 << 20, 1);

    /** With a batch for each entry, this is the last one of the first segment. */
    private static final long LAST = FOUR_STEPS.segmentBytes() / Sector.BYTES - 1;

    private final SimulatedDisk disk = new SimulatedDisk("disk", new Random(1)).withWindowsRules();

    @Test
    void noBatchWaitsUntilAWholeSegmentIsCopied(@TempDir Path directory) throws IOException {
        var files = new FaultyDisk(NioDisk.open(directory)).withoutForcing();
        long last = StorageOptions.DEFAULTS.segmentBytes() / Sector.BYTES + 100;
        try (var storage = RaftStorage.open(files, IDENTITY, StorageOptions.DEFAULTS)) {
            var link = Files.createLink(directory.resolve("link"), StoredServer.segment(directory, 1));
            for (long index = 1; index <= last; index++) {
                long read = files.bytesRead();
                store(storage, entries(index, index, 1));
                assertThat(files.bytesRead() - read)
                        .as("read for entry %d", index)
                        .isLessThan(1 << 20);
            }

            assertThat(Files.size(link)).as("a hard link to the padded file").isEqualTo(16 << 20);
            assertThat(storage.hasMoreToFree()).isFalse();
            assertThat(StoredServer.segments(directory)).hasSize(2);
            assertThat(Files.size(StoredServer.segment(directory, 1))).isLessThan(1 << 20);
            assertThat(all(storage)).isEqualTo(entries(1, last, 1));
        }
    }

    @Test
    void idleLogFinishesTheCopyAndCanBeReadMeanwhile() {
        var storage = withUnfinishedCopy(disk);

        while (storage.hasMoreToFree()) {
            assertThat(all(storage)).isEqualTo(entries(1, LAST + 1, 1));
            storage.sync();
        }

        assertThat(storage.logSize().bytes()).isLessThan(FOUR_STEPS.segmentBytes() / 10);
        assertThat(all(storage)).isEqualTo(entries(1, LAST + 1, 1));
    }

    @Test
    void acknowledgedEntriesSurviveAPowerFailureAtEachChange() {
        boolean hasFailed = true;
        for (int changes = 0; hasFailed; changes++) {
            var power = new SimulatedDisk("disk", new Random(changes)).withWindowsRules();
            var failing = new FaultyDisk(power);
            var storage = RaftStorage.open(failing, IDENTITY, FOUR_STEPS);
            storeOneByOne(storage, 1, LAST);
            failing.losePowerAfterChanges(changes);
            long acknowledged = LAST;
            try {
                for (; acknowledged == LAST || storage.hasMoreToFree(); acknowledged++) {
                    storeOneByOne(storage, acknowledged + 1, acknowledged + 1);
                }
                hasFailed = false;
            } catch (FaultyDisk.PowerFailure expected) {
                // The entry under way may or may not survive.
            }
            power.losePower();

            assertThat(all(RaftStorage.open(power, IDENTITY, FOUR_STEPS)))
                    .as("after %d changes", changes)
                    .isIn(entries(1, acknowledged, 1), entries(1, acknowledged + 1, 1));
            assertThat(power.paths()).noneMatch(path -> path.endsWith(".tmp"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fullDiskOrFailedFsyncDuringTheCopyStopsTheStorageAndLosesNothing(boolean isFull) {
        var storage = withUnfinishedCopy(disk);
        if (isFull) {
            disk.leaveRoomFor(0);
        } else {
            disk.failNextForce();
        }

        assertThatThrownBy(storage::sync).hasMessageContaining(".tmp");
        disk.repair();
        assertThatThrownBy(storage::sync).hasMessageContaining("earlier failure");

        disk.losePower();
        assertThat(all(RaftStorage.open(disk, IDENTITY, FOUR_STEPS))).isEqualTo(entries(1, LAST + 1, 1));
    }

    static Stream<Write> deletions() {
        return Stream.of(
                new Write.Truncate(2),
                new Write.Truncate(LAST),
                new Write.Truncate(LAST + 1),
                new Write.Compact(snapshot(LAST - 1, 1)),
                new Write.Compact(snapshot(LAST, 1)),
                new Write.Reset(snapshot(LAST + 50, 1)));
    }

    @ParameterizedTest
    @MethodSource("deletions")
    void copyBringsNothingBackThatWasDeletedMeanwhile(Write deletion) {
        var storage = withUnfinishedCopy(disk);
        var model = new StorageModel().after(List.of(new Write.Append(entries(1, LAST + 1, 1)), deletion));
        var later = entries(model.lastIndex() + 1, model.lastIndex() + 3, 2);
        model.apply(new Write.Append(later));

        storage.write(List.of(deletion));
        store(storage, later);
        while (storage.hasMoreToFree()) {
            storage.sync();
        }

        assertThat(all(storage)).isEqualTo(model.log);
        assertThat(disk.paths()).noneMatch(path -> path.endsWith(".tmp"));
        disk.losePower();
        assertThat(all(RaftStorage.open(disk, IDENTITY, FOUR_STEPS))).isEqualTo(model.log);
    }

    private static RaftStorage withUnfinishedCopy(SimulatedDisk disk) {
        var storage = RaftStorage.open(disk, IDENTITY, FOUR_STEPS);
        storeOneByOne(storage, 1, LAST + 1);
        assertThat(disk.paths()).anyMatch(path -> path.endsWith(".tmp"));
        return storage;
    }

    private static void storeOneByOne(RaftStorage storage, long first, long last) {
        for (long index = first; index <= last; index++) {
            store(storage, entries(index, index, 1));
        }
    }
}
