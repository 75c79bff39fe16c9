package io.raftkv.raft.internal.storage;

import static io.raftkv.raft.internal.storage.StoredServer.IDENTITY;
import static io.raftkv.raft.internal.storage.StoredServer.all;
import static io.raftkv.raft.internal.storage.StoredServer.entries;
import static io.raftkv.raft.internal.storage.StoredServer.open;
import static io.raftkv.raft.internal.storage.StoredServer.segment;
import static io.raftkv.raft.internal.storage.StoredServer.snapshot;
import static io.raftkv.raft.internal.storage.StoredServer.store;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Effects.Write;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A directory of an earlier format opens with everything in it; a file of a later one is refused by name. */
class FormatTest {
    private static final FileFormat IDENTITY_1 = new FileFormat(0x7261_6674_6b76_2d69L, 1);
    private static final FileFormat SEGMENT_1 = new FileFormat(0x7261_6674_6b76_2d6cL, 1);

    @TempDir
    Path directory;

    /** Two segments of format 1: frames begin at byte 64 and stand side by side, whatever batch they belong to. */
    @BeforeEach
    void storeInFormat1() throws IOException {
        try (var storage = open(directory)) {
            storage.write(List.of(new Write.TermAndVote(1, 3)));
        }
        var identity = CheckedBlock.of(IDENTITY_1, 64, IDENTITY.clusterId(), IDENTITY.serverId());
        Files.write(directory.resolve("identity"), identity.array());
        Files.write(segment(directory, 1), segmentOfFormat1(entries(1, 200, 1)));
        Files.write(segment(directory, 201), Arrays.copyOf(segmentOfFormat1(entries(201, 400, 1)), 256 << 10));
    }

    @Test
    void logOfFormat1IsReadAndGoesOn() throws IOException {
        try (var storage = open(directory)) {
            assertThat(all(storage)).isEqualTo(entries(1, 400, 1));
            assertThat(storage.recovered(0).votedFor()).isEqualTo(3);
            store(storage, entries(401, 450, 1));
            storage.write(List.of(new Write.Truncate(430)));
        }
        try (var storage = open(directory)) {
            assertThat(all(storage)).isEqualTo(entries(1, 429, 1));
            storage.write(List.of(new Write.Truncate(150)));
        }
        try (var storage = open(directory)) {
            assertThat(all(storage)).isEqualTo(entries(1, 149, 1));
        }
    }

    @Test
    void truncationOfFormat1IsFinished() throws IOException {
        for (long fromIndex : new long[] {350, 201, 120}) {
            TruncationMarker.write(new FaultyDisk(NioDisk.open(directory)).withoutForcing(), fromIndex);
            try (var storage = open(directory)) {
                assertThat(all(storage)).isEqualTo(entries(1, fromIndex - 1, 1));
            }
            assertThat(directory.resolve("log/truncation")).doesNotExist();
        }
    }

    @Test
    void tornTailOfFormat1IsDropped() throws IOException {
        byte[] torn = Files.readAllBytes(segment(directory, 201));
        int endOfFrames =
                64 + entries(201, 400, 1).stream().mapToInt(Frame::sizeOf).sum();
        Arrays.fill(torn, endOfFrames - 10, endOfFrames, (byte) 0);
        Files.write(segment(directory, 201), torn);

        try (var storage = open(directory)) {
            assertThat(all(storage)).isEqualTo(entries(1, 399, 1));
        }
    }

    @Test
    void earlierReleaseIsToldThatTheDirectoryIsOfALaterFormat() throws IOException {
        open(directory).close();

        var identity = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("identity")));
        assertThatThrownBy(() -> CheckedBlock.values(identity, IDENTITY_1, 2, "file identity"))
                .hasMessageContaining("has format version 2");
    }

    @Test
    void fileOfALaterFormatIsRefusedByName() throws IOException {
        try (var storage = open(directory)) {
            store(storage, entries(401, 410, 1));
            storage.write(List.of(new Write.Compact(snapshot(402, 1))));
        }
        TruncationMarker.write(new FaultyDisk(NioDisk.open(directory)).withoutForcing(), 405);
        var segments = StoredServer.segments(directory).stream().filter(name -> name.endsWith(".log"));
        String segment = "log/" + segments.reduce((earlier, later) -> later).orElseThrow();
        for (String file : List.of("identity", "vote", "log/snapshot", "log/truncation", segment)) {
            var path = directory.resolve(file);
            byte[] content = Files.readAllBytes(path);
            int blockBytes = file.equals("vote") ? Sector.BYTES : file.equals(segment) ? 64 : content.length;
            Files.write(path, withVersion(9, content, blockBytes));

            assertThatThrownBy(() -> open(directory))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContainingAll(
                            "file " + file + " in data directory " + directory + " has format version 9",
                            "this release knows only versions up to",
                            "Start the release that wrote it, or a later one");
            Files.write(path, content);
        }
        open(directory).close();
    }

    private static byte[] withVersion(int version, byte[] content, int blockBytes) {
        var block = ByteBuffer.wrap(content.clone());
        block.putInt(8, version);
        var crc = new CRC32C();
        crc.update(block.slice(0, 12));
        crc.update(block.slice(16, blockBytes - 16));
        return block.putInt(12, (int) crc.getValue()).array();
    }

    private static byte[] segmentOfFormat1(List<LogEntry> entries) {
        long firstIndex = entries.getFirst().index();
        var header = CheckedBlock.of(SEGMENT_1, 64, IDENTITY.clusterId(), IDENTITY.serverId(), firstIndex);
        int salt = CheckedBlock.storedChecksum(header);
        var frames = new AppendBuffer();
        long offset = 64;
        for (var entry : entries) {
            frames.hasRoomFor(entry);
            frames.add(entry, salt, offset, (entry.index() - 1) / 10 * 10); // ten entries were a batch
            offset += Frame.sizeOf(entry);
        }
        var segment = ByteBuffer.allocate((int) offset).put(header);
        frames.take().forEach(segment::put);
        return segment.array();
    }
}
