package io.raftkv.raft.internal.storage;

import static io.raftkv.raft.internal.storage.StoredServer.all;
import static io.raftkv.raft.internal.storage.StoredServer.entries;
import static io.raftkv.raft.internal.storage.StoredServer.open;
import static io.raftkv.raft.internal.storage.StoredServer.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Known bug force-error-ignored: after a failed force the next one succeeds, and the data is gone. */
class ForceFailureTest {
    @TempDir
    Path directory;

    @Test
    void failedForceIsFinalAlthoughTheNextOneWouldSucceed() {
        var disk = new FaultyDisk(NioDisk.open(directory));
        try (var storage = open(disk)) {
            store(storage, entries(1, 3, 1));
            storage.write(List.of(new Write.Append(entries(4, 4, 1))));
            disk.failNextForce();

            assertThatThrownBy(storage::sync)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContainingAll(directory.toString(), "Input/output error", "restart");

            assertThatThrownBy(storage::sync).isInstanceOf(StorageException.class);
            assertThatThrownBy(() -> storage.write(List.of())).isInstanceOf(StorageException.class);
            assertThatThrownBy(() -> storage.read(1, 1, 1)).isInstanceOf(StorageException.class);
            assertThatThrownBy(() -> storage.recovered(0)).isInstanceOf(StorageException.class);
        }
        try (var storage = open(directory)) {
            assertThat(all(storage)).startsWith(entries(1, 3, 1).toArray(LogEntry[]::new));
        }
    }

    @Test
    void voteThatCouldNotBeForcedIsNotGiven() {
        var disk = new FaultyDisk(NioDisk.open(directory));
        try (var storage = open(disk)) {
            disk.failNextForce();

            assertThatThrownBy(() -> storage.write(List.of(new Write.TermAndVote(1, 2))))
                    .isInstanceOf(StorageException.class);
            assertThatThrownBy(storage::sync).isInstanceOf(StorageException.class);
        }
    }

    /** After the failure the system shows entries that it will never write, however often they are forced. */
    @Test
    void entriesFoundAfterAFailedForceSurviveAPowerFailure() {
        var disk = new SimulatedDisk("disk", new SplittableRandom(1)).withWindowsRules();
        try (var storage = open(disk)) {
            store(storage, entries(1, 3, 1));
            storage.write(List.of(new Write.Append(entries(4, 6, 1))));
            disk.failNextForce();
            assertThatThrownBy(storage::sync).isInstanceOf(StorageException.class);
        }
        try (var restarted = open(disk)) {
            assertThat(all(restarted)).isEqualTo(entries(1, 6, 1));
        }
        disk.losePower();
        try (var restarted = open(disk)) {
            assertThat(all(restarted)).isEqualTo(entries(1, 6, 1));
        }
    }

    @Test
    void voteFoundAfterFailedForcesSurvivesAPowerFailure() {
        for (int first = 0; first < 3; first++) {
            for (int second = 0; second < 4; second++) {
                var disk = new SimulatedDisk("disk", new SplittableRandom(1)).withWindowsRules();
                open(disk).close();
                tryToVote(new FaultyDisk(disk).beforeForce(first, disk::failNextForce));
                tryToVote(new FaultyDisk(disk).beforeForce(second, disk::failNextForce));
                disk.repair();
                long votedFor;
                try (var restarted = open(disk)) {
                    votedFor = restarted.recovered(0).votedFor();
                }
                disk.losePower();
                try (var restarted = open(disk)) {
                    assertThat(restarted.recovered(0).votedFor()).isEqualTo(votedFor);
                }
            }
        }
    }

    private static void tryToVote(Disk disk) {
        try (var storage = open(disk)) {
            storage.write(List.of(new Write.TermAndVote(1, 2)));
        } catch (StorageException expected) {
            // The process ends, and what it has written can still be read.
        }
    }

    @Test
    void nothingIsAskedOfAClosedStorage() {
        var storage = open(directory);
        storage.close();

        assertThatThrownBy(storage::sync).isInstanceOf(StorageException.class).hasMessageContaining("closed");
    }
}
