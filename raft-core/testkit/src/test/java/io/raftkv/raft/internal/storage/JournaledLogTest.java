package io.raftkv.raft.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournaledLogTest {
    private final SimulatedDisk disk = new SimulatedDisk("disk", new SplittableRandom(1)).withWindowsRules();
    private final List<Journal.Batch> journal = new ArrayList<>();
    private JournaledLog log;

    @BeforeEach
    void createLog() throws IOException {
        JournaledLog.create(disk, 1, new Replica(2, 3));
        log = JournaledLog.open(disk, openStorage());
        commit(new Write.TermAndVote(2, 0));
    }

    private RaftStorage openStorage() {
        return RaftStorage.open(disk, new Identity(1, 3), StorageOptions.DEFAULTS);
    }

    private void commit(Write... writes) {
        log.write(List.of(writes));
        journal.add(log.takeBatch());
    }

    private static Write append(long index, long term) {
        return new Write.Append(List.of(LogEntry.noOp(index, term)));
    }

    private List<LogPosition> afterPowerLoss() {
        disk.losePower();
        var storage = openStorage();
        JournaledLog.open(disk, storage).recover(journal);
        return storage.read(1, Long.MAX_VALUE, Long.MAX_VALUE).stream()
                .map(LogEntry::position)
                .toList();
    }

    @Test
    void recoveryRestoresTheEntriesAndCanBeRepeated() {
        commit(append(1, 1), append(2, 1));

        assertThat(afterPowerLoss()).containsExactly(new LogPosition(1, 1), new LogPosition(2, 1));
        assertThat(afterPowerLoss()).hasSize(2);
    }

    @Test
    void truncatedEntriesDoNotReturn() {
        commit(append(1, 1), append(2, 1), append(3, 1));
        commit(append(4, 1), new Write.Truncate(2), append(2, 2));

        assertThat(afterPowerLoss()).containsExactly(new LogPosition(1, 1), new LogPosition(2, 2));
    }

    @Test
    void gapBetweenLogAndJournalIsLostData() {
        commit(append(1, 1));
        journal.clear();
        commit(append(2, 1));

        assertThatThrownBy(this::afterPowerLoss)
                .hasMessageContaining("ends at entry 0, but the journal continues with entry 2");
    }
}
