package io.raftkv.raft.internal.storage;

import static io.raftkv.raft.internal.storage.StoredServer.IDENTITY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.raft.storage.DiskInput;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log and the files beside it have arbitrary content, mostly with correct checksums. */
class DamagedLogTest implements FuzzTarget {

    @Test
    void directoryIsRefusedOrWorksAndSurvivesAPowerLoss(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "cluster id 0, identity, 16, 0",
        "server id 0, vote, 24, 0",
        "server id 0 in a segment, log/00000000000000000001.log, 24, 0",
        "more participants than bytes, participants, 32, 100",
        "unknown stage that must not pass for a reset, log/snapshot, 32, 3",
        "negative index, log/snapshot, 40, -5",
        "truncation within the snapshot, log/truncation, 16, 1"
    })
    void impossibleValueIsRefusedWithItsFile(String name, String file, int offset, long value, @TempDir Path directory)
            throws IOException {
        var disk = DiskInput.toDisk(DiskInput.changed(seeds(directory).getLast(), file, offset, value));

        assertThatThrownBy(() -> StoredServer.open(disk))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("file " + file);
    }

    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        var disk = DiskInput.emptyDisk();
        try (var storage = RaftStorage.open(disk, IDENTITY, new StorageOptions(3 * Sector.BYTES, 1))) {
            StoredServer.store(storage, StoredServer.entries(1, 2, 1));
            StoredServer.store(storage, List.of(StoredServer.configurationEntry(3, 2, Configuration.of(1L))));
            byte[] oneSegment = DiskInput.of(disk);
            StoredServer.store(storage, StoredServer.entries(4, 5, 2));
            storage.participants().addSelf(Map.of(1L, 2L));
            storage.write(List.of(new Write.Compact(StoredServer.snapshot(1, 1))));
            storage.sync();
            TruncationMarker.write(disk, 5);
            return List.of(oneSegment, DiskInput.of(disk));
        }
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws IOException {
        var disk = DiskInput.toDisk(input);
        RaftStorage storage;
        try {
            storage = StoredServer.open(disk);
        } catch (StorageException refused) {
            assertThat(refused).hasMessageContaining(disk.describe());
            return false;
        }
        assertWorks(storage, disk);
        return true;
    }

    /** Reads the log, appends to it, closes it, and expects the same entries after a power loss. */
    static void assertWorks(RaftStorage storage, SimulatedDisk disk) {
        var entries = new ArrayList<>(StoredServer.all(storage));
        var state = storage.recovered(0);
        assertThat(entries.stream().map(LogEntry::index).toList())
                .as("the indexes in the log")
                .isEqualTo(LongStream.rangeClosed(storage.firstIndex(), state.lastLogIndex())
                        .boxed()
                        .toList());
        entries.add(StoredServer.entry(state.lastLogIndex() + 1, Math.max(1, state.currentTerm()), "next"));
        assertThat(entries.stream().map(LogEntry::term).toList())
                .as("the terms in the log")
                .isSorted();
        StoredServer.store(storage, List.of(entries.getLast()));
        storage.close();
        disk.losePower();
        try (var restarted = StoredServer.open(disk)) {
            assertThat(StoredServer.all(restarted))
                    .as("the log after a power loss")
                    .isEqualTo(entries);
        }
    }
}
