package io.raftkv.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.internal.storage.CheckedBlock;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.Frame;
import io.raftkv.raft.internal.storage.FrameChecksum;
import io.raftkv.raft.internal.storage.Sector;
import io.raftkv.raft.internal.storage.Segment;
import io.raftkv.raft.internal.storage.VoteFile;
import io.raftkv.raft.sim.SimulatedDisk;
import io.raftkv.raft.sim.internal.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A data directory as the input of a fuzzer. The first byte of each part selects a file, and the others are appended to it. For
 * a file of sectors, a part is one sector without the zeros at its end.
 */
public final class DiskInput {

    private static final List<String> PATHS = Stream.of(
                    Stream.of("identity", "vote", "participants", "epoch", "log/snapshot", "log/truncation"),
                    LongStream.rangeClosed(1, 3).mapToObj(DiskInput::journalPath),
                    LongStream.rangeClosed(1, 7).mapToObj(Segment::pathOf))
            .flatMap(paths -> paths)
            .toList();

    /** A bit of the first byte that leaves the checksums of a part as they are, as after a torn write. */
    private static final int UNREPAIRED = 0x80;

    private static final int MAX_PARTS = 32;
    private static final int BLOCK_CRC_AT = 12;
    private static final int RECORD_HEAD_BYTES = 8;

    private DiskInput() {}

    public static SimulatedDisk emptyDisk() {
        return new SimulatedDisk("fuzzed", new Random(1));
    }

    public static String journalPath(long number) {
        return "journal/" + "0".repeat(17) + number + ".journal";
    }

    public static byte[] of(SimulatedDisk disk) throws IOException {
        var parts = new ArrayList<byte[]>();
        for (String path : disk.paths()) {
            assertThat(PATHS).as("the files that are fuzzed").contains(path);
            try (var in = DiskFiles.read(disk, path)) {
                byte[] file = in.readAllBytes();
                for (byte[] part : hasSectors(path) ? FuzzTarget.pages(file, Sector.BYTES) : List.of(file)) {
                    parts.add(ByteBuffer.allocate(1 + part.length)
                            .put((byte) PATHS.indexOf(path))
                            .put(part)
                            .array());
                }
            }
        }
        return FuzzTarget.join(parts);
    }

    /** The input in which the eight bytes at an offset of a file have another value. */
    public static byte[] changed(byte[] input, String path, long offset, long value) throws IOException {
        var disk = toDisk(input);
        try (var file = disk.open(path)) {
            file.write(new ByteBuffer[] {ByteBuffer.allocate(Long.BYTES).putLong(0, value)}, offset);
        }
        return of(disk);
    }

    public static SimulatedDisk toDisk(byte[] input) throws IOException {
        var disk = emptyDisk();
        for (byte[] part : FuzzTarget.split(input, MAX_PARTS)) {
            if (part.length > 0) {
                append(part, PATHS.get(Math.floorMod(part[0], PATHS.size())), disk);
            }
        }
        for (String directory : List.of("", Segment.DIRECTORY, JournalFile.DIRECTORY)) {
            disk.forceDirectory(directory);
        }
        return disk;
    }

    private static void append(byte[] part, String path, Disk disk) throws IOException {
        var bytes = ByteBuffer.wrap(Arrays.copyOfRange(part, 1, hasSectors(path) ? 1 + Sector.BYTES : part.length));
        try (var file = disk.exists(path) ? disk.open(path) : disk.create(path)) {
            if ((part[0] & UNREPAIRED) == 0) {
                repair(bytes, path, file);
            }
            file.write(new ByteBuffer[] {bytes}, file.size());
            file.force();
        }
    }

    private static boolean hasSectors(String path) {
        return path.contains(".") || path.equals(VoteFile.PATH);
    }

    private static void repair(ByteBuffer bytes, String path, DiskFile file) throws IOException {
        if (!path.contains(".")) {
            repairBlock(bytes);
        } else if (file.size() == 0) {
            repairBlock(bytes.slice(0, Segment.HEADER_BYTES));
        } else if (path.startsWith(JournalFile.DIRECTORY)) {
            repairRecord(bytes, Long.parseLong(path.replaceAll("\\D", "")), file.size());
        } else {
            var salt = ByteBuffer.allocate(Integer.BYTES);
            file.read(salt, BLOCK_CRC_AT);
            repairFrames(bytes, salt.getInt(0), file.size());
        }
    }

    /** Sets the checksum of a {@link CheckedBlock}. */
    public static void repairBlock(ByteBuffer block) {
        if (block.limit() >= CheckedBlock.CONTENT_AT) {
            block.putInt(
                    BLOCK_CRC_AT,
                    crc(block.slice(0, BLOCK_CRC_AT), block.slice().position(CheckedBlock.CONTENT_AT)));
        }
    }

    private static void repairRecord(ByteBuffer sector, long number, long offset) {
        int length = sector.getInt(Integer.BYTES);
        if (length > 0 && length <= sector.limit() - RECORD_HEAD_BYTES) {
            var place = ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(offset);
            sector.putInt(0, crc(place.flip(), sector.slice(RECORD_HEAD_BYTES, length)));
        }
    }

    private static void repairFrames(ByteBuffer sector, int salt, long offset) {
        int at = 0;
        while (at < sector.limit() && Frame.isPossible(sector.getInt(at), sector.limit() - at)) {
            sector.putInt(at + Frame.CRC_AT, new FrameChecksum().of(sector, at, salt, offset + at));
            at += Frame.padded(sector.getInt(at));
        }
    }

    /** The CRC-32C of the remaining bytes. */
    public static int crc(ByteBuffer... parts) {
        var crc = new CRC32C();
        Stream.of(parts).forEach(crc::update);
        return (int) crc.getValue();
    }
}
