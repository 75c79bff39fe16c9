package io.raftkv.raft.internal.storage;

import static io.raftkv.raft.internal.storage.StoredServer.IDENTITY;
import static io.raftkv.raft.internal.storage.StoredServer.SMALL_SEGMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.internal.FuzzTarget;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskInput;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A journal and the epoch file of a replica have arbitrary content, mostly with correct checksums. The replica's log is recovered from them. */
class DamagedJournalTest implements FuzzTarget {

    private static final Replica REPLICA = new Replica(2, IDENTITY.serverId());

    @Test
    void journalIsRefusedOrLeavesALogThatWorks(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "first needed file after the last one, 40, 3",
        "group 0, 4104, 0",
        "term above the stored one, 4140, 4",
        "falling term, 4140, 1",
        "unknown type, 4148, 0",
        "negative length, 4165, -1",
        "unreadable configuration, 4170, -1"
    })
    void impossibleValueIsRefused(String name, int offset, long value, @TempDir Path directory) throws Exception {
        byte[] input = DiskInput.changed(seeds(directory).getFirst(), DiskInput.journalPath(2), offset, value);

        assertThat(check(input, directory)).isFalse();
    }

    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        var disk = DiskInput.emptyDisk();
        try (var journal = Journal.open(disk, IDENTITY, SMALL_SEGMENTS, batches -> {})) {
            journal.append(List.of(batch(StoredServer.entries(1, 2, 1)), batch(StoredServer.entries(3, 3, 2))));
            journal.beginCheckpoint();
            journal.append(List.of(batch(List.of(StoredServer.configurationEntry(4, 2, Configuration.of(1L))))));
            journal.append(List.of(batch(List.of(LogEntry.noOp(5, 3)))));
        }
        copyEpoch(newReplica(), disk);
        return List.of(DiskInput.of(disk));
    }

    private static SimulatedDisk newReplica() throws IOException {
        var disk = DiskInput.emptyDisk();
        JournaledLog.create(disk, IDENTITY.clusterId(), REPLICA);
        return disk;
    }

    /** An input is one directory, so it has the replica's epoch file next to the journal. */
    private static void copyEpoch(Disk from, Disk to) throws IOException {
        if (JournaledLog.exists(from)) {
            try (var in = DiskFiles.read(from, "epoch")) {
                NewFile.write(to, "", "epoch", ByteBuffer.wrap(in.readAllBytes()));
            }
        }
    }

    private static Journal.Batch batch(List<LogEntry> entries) {
        return new Journal.Batch(REPLICA, 1, entries);
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws IOException {
        var host = DiskInput.toDisk(input);
        var disk = newReplica();
        copyEpoch(host, disk);
        var storage = StoredServer.open(disk);
        storage.write(List.of(new Write.TermAndVote(3, 0)));
        try {
            Journal.open(host, IDENTITY, SMALL_SEGMENTS, JournaledLog.open(disk, storage)::recover)
                    .close();
        } catch (StorageException refused) {
            assertThat(refused).hasMessageContaining(disk.describe());
            return false;
        }
        DamagedLogTest.assertWorks(storage, disk);
        host.losePower();
        Journal.open(
                        host,
                        IDENTITY,
                        SMALL_SEGMENTS,
                        again -> assertThat(again).as("batches after recovery").isEmpty())
                .close();
        return true;
    }
}
