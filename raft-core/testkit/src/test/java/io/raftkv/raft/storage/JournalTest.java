package io.raftkv.raft.storage;

import static io.raftkv.raft.internal.storage.StoredServer.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.storage.FaultyDisk;
import io.raftkv.raft.sim.SimulatedDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** How a journal frees the files from before a checkpoint. */
class JournalTest {
    private static final StorageOptions OPTIONS = new StorageOptions(64 << 10, 1);

    @Test
    void emptyJournalIsNotFullEvenIfItsHeaderExceedsTheLimit() throws IOException {
        var disk = new SimulatedDisk("disk", new Random(1));
        var journal = Journal.open(disk, IDENTITY, new StorageOptions(256, 1), batches -> {});
        assertThat(journal.isFull()).isFalse();

        append(journal, 1);

        assertThat(journal.isFull()).isTrue();
    }

    @Test
    void noStepFreesMoreThanAnEighthOfAFullFile() throws IOException {
        var disk = new SimulatedDisk("disk", new Random(1)).withWindowsRules();
        var journal = atTheEndOfACheckpoint(disk);
        long before = bytesOn(disk);
        journal.endCheckpointWithoutFreeing();
        assertThat(bytesOn(disk)).isGreaterThan(before);

        for (boolean hasMore = true; hasMore; ) {
            before = bytesOn(disk);
            hasMore = journal.free();
            assertThat(before - bytesOn(disk)).isBetween(1L, OPTIONS.segmentBytes() / 8);
        }

        assertThat(JournalFile.list(disk)).containsExactly(2L, 3L);
    }

    @Test
    void freeingKeepsUpWithBatchesThatAreLargerThanAStep() throws IOException {
        var disk = new SimulatedDisk("disk", new Random(1)).withWindowsRules();
        var journal = Journal.open(disk, IDENTITY, OPTIONS, batches -> {});

        for (int turn = 0; turn < 40; turn++) {
            for (int index = 1; index <= 6; index++) {
                append(journal, index);
            }
            if (journal.isFull()) {
                journal.beginCheckpoint();
                journal.endCheckpointWithoutFreeing();
            }
            var _ = journal.free();
            assertThat(bytesOn(disk)).isLessThan(2 * OPTIONS.segmentBytes());
        }
    }

    @Test
    void endOfACheckpointAlsoDeletesWhatIsLeftOfTheOneBefore() throws IOException {
        var disk = new SimulatedDisk("disk", new Random(1)).withWindowsRules();
        var journal = atTheEndOfACheckpoint(disk);
        journal.endCheckpointWithoutFreeing();

        journal.beginCheckpoint();
        journal.endCheckpoint();

        assertThat(JournalFile.list(disk)).containsExactly(4L, 5L);
        assertThat(journal.free()).isFalse();
    }

    @Test
    void entriesSinceTheCheckpointBeganSurviveAPowerFailureAtEachChange() throws IOException {
        boolean hasFailed = true;
        for (int changes = 0; hasFailed; changes++) {
            var power = new SimulatedDisk("disk", new Random(changes)).withWindowsRules();
            var failing = new FaultyDisk(power);
            var journal = atTheEndOfACheckpoint(failing);
            var acknowledged = new ArrayList<>(List.of(100L));
            failing.losePowerAfterChanges(changes);
            try {
                journal.endCheckpointWithoutFreeing();
                while (journal.free()) {
                    append(journal, acknowledged.getLast() + 1);
                    acknowledged.add(acknowledged.getLast() + 1);
                }
                hasFailed = false;
            } catch (FaultyDisk.PowerFailure expected) {
                // The entry under way may or may not survive.
            }
            power.losePower();

            var recovered = new ArrayList<Long>();
            Journal.open(
                            power,
                            IDENTITY,
                            OPTIONS,
                            batches -> batches.forEach(batch ->
                                    recovered.add(batch.entries().getFirst().index())))
                    .close();
            assertThat(recovered).as("after %d changes", changes).containsAll(acknowledged);
            assertThat(JournalFile.list(power)).hasSize(1);
        }
    }

    /** The first file is full, and the second one has entry 100. */
    private static Journal atTheEndOfACheckpoint(Disk disk) throws IOException {
        var journal = Journal.open(disk, IDENTITY, OPTIONS, batches -> {});
        for (long index = 1; !journal.isFull(); index++) {
            append(journal, index);
        }
        journal.beginCheckpoint();
        append(journal, 100);
        assertThat(journal.free()).as("all files are still needed").isFalse();
        return journal;
    }

    private static void append(Journal journal, long index) throws IOException {
        journal.append(List.of(new Journal.Batch(new Replica(2, 1), 0, List.of(LogEntry.noOp(index, 1)))));
    }

    private static long bytesOn(Disk disk) throws IOException {
        long bytes = 0;
        for (String name : disk.list(JournalFile.DIRECTORY)) {
            try (var file = disk.open(JournalFile.DIRECTORY + "/" + name)) {
                bytes += file.size();
            }
        }
        return bytes;
    }

    @Test
    void journalOfAnotherServerIsRefused() throws IOException {
        var disk = new SimulatedDisk("disk", new Random(1));
        append(Journal.open(disk, IDENTITY, OPTIONS, batches -> {}), 1);

        assertThatThrownBy(() -> Journal.open(disk, new Identity(IDENTITY.clusterId(), 1), OPTIONS, batches -> {}))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to");
    }
}
