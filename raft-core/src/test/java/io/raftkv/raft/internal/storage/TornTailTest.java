package io.raftkv.raft.internal.storage;

import static io.raftkv.raft.internal.storage.StoredServer.all;
import static io.raftkv.raft.internal.storage.StoredServer.entries;
import static io.raftkv.raft.internal.storage.StoredServer.entry;
import static io.raftkv.raft.internal.storage.StoredServer.open;
import static io.raftkv.raft.internal.storage.StoredServer.openWithLargeSegments;
import static io.raftkv.raft.internal.storage.StoredServer.segment;
import static io.raftkv.raft.internal.storage.StoredServer.store;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.storage.NioDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What was being written when the power failed was never acknowledged: it goes, and everything before it stays. */
class TornTailTest {
    /** Where the second batch begins, of two that hold four entries each, and where it ends. */
    private static final int SECOND_BATCH = 2 * Sector.BYTES;

    private static final int END =
            SECOND_BATCH + entries(5, 8, 1).stream().mapToInt(Frame::sizeOf).sum();

    @TempDir
    Path directory;

    @Test
    void lastBatchMayEndAtAnyByte() throws Exception {
        byte[] whole = segmentOfTwoBatches();
        for (int tornAt = SECOND_BATCH; tornAt < END; tornAt++) {
            restore(Arrays.copyOf(whole, tornAt)); // the length was lost too
            requirePrefixAndGoOn();

            byte[] zeroed = whole.clone();
            Arrays.fill(zeroed, tornAt, zeroed.length, (byte) 0); // the file had been allocated before
            restore(zeroed);
            requirePrefixAndGoOn();
        }
    }

    @Test
    void lastBatchMayHaveAHoleAnywhere() throws Exception {
        byte[] whole = segmentOfTwoBatches();
        for (int hole = SECOND_BATCH; hole < END; hole++) {
            byte[] torn = whole.clone();
            Arrays.fill(torn, hole, Math.min(hole + 70, END), (byte) 0);
            restore(torn);
            requirePrefixAndGoOn();
        }
    }

    /** A drive may destroy the whole sector that it was writing when the power failed. */
    @Test
    void sectorThatWasBeingWrittenHoldsNothingThatWasForced() throws Exception {
        byte[] whole = segmentOfTwoBatches();
        for (long seed = 0; seed < 100; seed++) {
            var sector = new byte[Sector.BYTES];
            new Random(seed).nextBytes(sector);
            byte[] destroyed = whole.clone();
            System.arraycopy(sector, 0, destroyed, SECOND_BATCH, sector.length);
            restore(destroyed);
            try (var storage = open(directory)) {
                assertThat(all(storage)).isEqualTo(entries(1, 4, 1));
            }
        }
    }

    @Test
    void wholeFramesBehindATornOneNeverReappear() throws Exception {
        byte[] whole = segmentOfTwoBatches();
        byte[] torn = whole.clone();
        torn[SECOND_BATCH + Frame.PAYLOAD_AT] ^= 1;
        restore(torn);
        try (var storage = open(directory)) {
            assertThat(storage.recovered(0).lastLogIndex()).isEqualTo(4);
            store(storage, entries(5, 5, 1)); // of the same size as the torn one: the frames behind it would fit again
        }
        try (var storage = open(directory)) {
            assertThat(all(storage)).isEqualTo(entries(1, 5, 1));
        }
    }

    @Test
    void bytesOfAPayloadThatLookLikeAFrameAreNotTakenForOne() throws Exception {
        byte[] copy = segmentOfTwoBatches(); // has frames that say that entries up to 4 had been fsynced
        try (var storage = openWithLargeSegments(directory)) {
            storage.write(List.of(new Write.Truncate(3)));
            // A client stores a copy of this server's own log.
            store(storage, List.of(new LogEntry(3, 1, EntryType.COMMAND, 0, 0, ByteBuffer.wrap(copy))));
        }
        byte[] torn = Files.readAllBytes(segment(directory, 1));
        torn[SECOND_BATCH] ^= 1;
        restore(torn);
        try (var storage = open(directory)) {
            assertThat(storage.recovered(0).lastLogIndex()).isEqualTo(2);
        }
    }

    @Test
    void crashBetweenTwoSegmentsLosesNothing() throws Exception {
        try (var storage = open(directory)) {
            store(storage, entries(1, 9, 1));
        }
        for (int changes = 0; changes < 60; changes++) {
            var copy = directory.resolveSibling(directory.getFileName() + "-" + changes);
            StoredServer.copy(directory, copy);
            var disk = new FaultyDisk(NioDisk.open(copy)).withoutForcing();
            var storage = open(disk);
            disk.losePowerAfterChanges(changes);
            try {
                storage.write(List.of(new Write.Append(entries(10, 40, 1))));
                storage.sync();
            } catch (FaultyDisk.PowerFailure expected) {
                // The files are as they were left.
            }
            storage.close();
            try (var restarted = open(copy)) {
                long lastIndex = restarted.recovered(9).lastLogIndex();
                assertThat(all(restarted)).isEqualTo(entries(1, lastIndex, 1));
            }
            StoredServer.deleteAll(copy);
        }
    }

    private byte[] segmentOfTwoBatches() throws Exception {
        try (var storage = openWithLargeSegments(directory)) {
            store(storage, entries(1, 4, 1));
            store(storage, entries(5, 8, 1));
        }
        return Arrays.copyOf(Files.readAllBytes(segment(directory, 1)), SECOND_BATCH + Sector.BYTES);
    }

    /** Makes this segment the whole log. */
    private void restore(byte[] segment) throws IOException {
        for (var name : StoredServer.segments(directory)) {
            Files.delete(directory.resolve("log").resolve(name));
        }
        Files.write(segment(directory, 1), segment);
    }

    /** The first batch is whole, of the second one there is a beginning, and the log can be written again. */
    private void requirePrefixAndGoOn() {
        long lastIndex;
        try (var storage = open(directory)) {
            lastIndex = storage.recovered(4).lastLogIndex();
            assertThat(lastIndex).isBetween(4L, 8L);
            assertThat(all(storage)).isEqualTo(entries(1, lastIndex, 1));
            storage.write(List.of(new Write.Append(List.of(entry(lastIndex + 1, 1, "after the crash")))));
            storage.sync();
        }
        try (var storage = open(directory)) {
            assertThat(storage.read(lastIndex + 1, 99, StoredServer.NO_LIMIT))
                    .containsExactly(entry(lastIndex + 1, 1, "after the crash"));
        }
    }
}
