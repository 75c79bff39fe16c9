package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One file of the log: a header followed by frames. The file is named after the index of its first entry. Frames that
 * are written together begin at a new {@link Sector}, so writing them cannot damage data that was fsynced before.
 *
 * <p>With small batches, the file grows in steps: zeros are written together with the frames. Most appends then change
 * neither the length nor the blocks of the file, so an fsync writes only the data. For a large batch this would not pay
 * off, because half of the written bytes would be zeros.
 */
public final class Segment implements AutoCloseable {
    public static final String DIRECTORY = "log";
    public static final int HEADER_BYTES = 64;

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d6cL, 2); // "raftkv-l"
    private static final String SUFFIX = ".log";
    private static final int NAME_DIGITS = 20;
    private static final Pattern NAME = Pattern.compile("0[0-9]{19}\\.log");
    private static final long LARGE_BATCH_BYTES = 32 << 10;
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 << 10).asReadOnlyBuffer();

    private final DiskFile file;
    private final String where;
    private final int salt;
    private final int version;
    private final long firstIndex;
    private final SparseIndex index;

    /**
     * Index of the last entry that has a position in this file, {@code firstIndex - 1} if none, and the offset of the
     * next one.
     */
    private long lastIndex;

    private long end;

    /** Total length of the frames, without the padding between batches. */
    private long frameBytes;

    /** The offset up to which frames have been written, and the length of the file. */
    private long writtenTo;

    private long allocatedTo;

    private Segment(Disk disk, DiskFile file, ByteBuffer header, long firstIndex) throws IOException {
        this.file = file;
        this.where = "file " + pathOf(firstIndex) + " in data directory " + disk.describe();
        this.salt = CheckedBlock.storedChecksum(header);
        this.version = CheckedBlock.versionOf(header);
        this.firstIndex = firstIndex;
        this.index = new SparseIndex(firstIndex);
        lastIndex = firstIndex - 1;
        end = Sector.BYTES;
        writtenTo = end;
        allocatedTo = file.size();
    }

    /** Creates an empty segment, and replaces one of the same name; durable on return. */
    static Segment create(Disk disk, Identity identity, long firstIndex) throws IOException {
        var newFile = newFile(disk, firstIndex);
        var segment = beginIn(newFile, disk, identity, firstIndex);
        try {
            newFile.publish();
            return segment;
        } catch (IOException | RuntimeException | Error e) {
            segment.close();
            throw e;
        }
    }

    /** The future file of the segment that begins at {@code firstIndex}. */
    static NewFile newFile(Disk disk, long firstIndex) throws IOException {
        return new NewFile(disk, DIRECTORY, nameOf(firstIndex));
    }

    /** An empty segment in a {@link #newFile}, which is closed if its header cannot be written. */
    static Segment beginIn(NewFile newFile, Disk disk, Identity identity, long firstIndex) throws IOException {
        try {
            var header = CheckedBlock.of(FORMAT, HEADER_BYTES, identity.clusterId(), identity.serverId(), firstIndex);
            var zeros = ZEROS.slice(0, Sector.BYTES - HEADER_BYTES);
            newFile.file().write(new ByteBuffer[] {header, zeros}, 0);
            return new Segment(disk, newFile.file(), header, firstIndex);
        } catch (IOException | RuntimeException | Error e) {
            newFile.file().close();
            throw e;
        }
    }

    /**
     * Opens a segment and reads only its header.
     *
     * @throws StorageException if the header is damaged or belongs to another server
     */
    static Segment open(Disk disk, Identity identity, long firstIndex) throws IOException {
        var file = disk.open(pathOf(firstIndex));
        try {
            var header = ByteBuffer.allocate(HEADER_BYTES);
            file.read(header, 0);
            String where = "file " + file.path() + " in data directory " + disk.describe();
            long[] values = CheckedBlock.values(header.flip(), FORMAT, 3, where);
            if (values == null || values[2] != firstIndex) {
                throw damage(where, 0, firstIndex, "the file exists, so its header had been fsynced");
            }
            IdentityFile.requireOwner(values[0], values[1], identity, where);
            return new Segment(disk, file, header, firstIndex);
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /** The first indexes of all existing segments, ascending. */
    static List<Long> list(Disk disk) throws IOException {
        return disk.list(DIRECTORY).stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> Long.parseLong(name, 0, NAME_DIGITS, 10))
                .toList();
    }

    /** Deletes the file of a segment that is not open. Durable when the directory has been fsynced. */
    static void delete(Disk disk, long firstIndex) throws IOException {
        disk.delete(pathOf(firstIndex));
    }

    /** Index of the first entry, or of the next one if the segment is empty. */
    long firstIndex() {
        return firstIndex;
    }

    /** Index of the last entry, {@code firstIndex() - 1} if the segment is empty. */
    long lastIndex() {
        return lastIndex;
    }

    /** Offset of the next frame. */
    long end() {
        return end;
    }

    /** The length of the file. */
    long allocatedTo() {
        return allocatedTo;
    }

    /** Part of the checksum of each frame in this segment. */
    int salt() {
        return salt;
    }

    /** The file, for messages. */
    String where() {
        return where;
    }

    /** Whether an earlier release wrote this segment. That release could not read frames appended by this one. */
    boolean isOfEarlierFormat() {
        return version < FORMAT.version();
    }

    /** Whether a frame of this size fits. An empty segment accepts frames of any size. */
    boolean hasRoomFor(int bytes, StorageOptions options) {
        return lastIndex < firstIndex || end + bytes <= options.segmentBytes();
    }

    /** Whether the frames without padding would need less than half of the space. */
    boolean isMostlyPadding() {
        return frameBytes < end / 2;
    }

    /** Assigns the next entry its position, {@link #end}. Its frame is written later. */
    void place(int bytes) {
        lastIndex++;
        index.note(lastIndex, end);
        end += bytes;
        frameBytes += bytes;
    }

    /** Registers the entry that {@code reader} has found in the file. */
    void found(FrameReader reader) {
        end = reader.offset();
        place((int) (reader.nextOffset() - reader.offset()));
        writtenTo = end;
    }

    /** Writes the frames of all entries that were placed since the last write. Not durable before {@link #force}. */
    void write(List<ByteBuffer> frames, StorageOptions options) throws IOException {
        boolean isLarge = end - writtenTo >= LARGE_BATCH_BYTES;
        write(frames, isLarge ? end : nextAllocation(options));
    }

    /** The same, but allocates no space in advance. */
    void write(List<ByteBuffer> frames) throws IOException {
        write(frames, end);
    }

    /**
     * If the frames do not fit into the allocated space, enlarges the file to the end of the sector that contains
     * {@code wantedLength}.
     */
    private void write(List<ByteBuffer> frames, long wantedLength) throws IOException {
        long length = end <= allocatedTo ? end : Sector.atOrAfter(Math.max(wantedLength, end));
        long zeros = length - end;
        int zeroBuffers = Math.toIntExact((zeros + ZEROS.capacity() - 1) / ZEROS.capacity());
        var sources = frames.toArray(new ByteBuffer[frames.size() + zeroBuffers]);
        for (int i = frames.size(); i < sources.length; i++) {
            sources[i] = ZEROS.slice(0, (int) Math.min(zeros, ZEROS.capacity()));
            zeros -= sources[i].capacity();
        }
        file.write(sources, writtenTo);
        writtenTo = end;
        allocatedTo = Math.max(allocatedTo, length);
    }

    /** The next multiple of the allocation step, limited to the size of a full segment. */
    private long nextAllocation(StorageOptions options) {
        long step = options.preallocationStepBytes();
        return Math.min((end + step - 1) / step * step, options.segmentBytes());
    }

    /** Makes everything written so far durable. Later frames will use other sectors. */
    void force() throws IOException {
        file.force();
        endBatch();
    }

    /** Later frames will use other sectors. */
    void endBatch() {
        end = Sector.atOrAfter(end);
        writtenTo = end;
    }

    /** Truncates unused space and makes everything durable. The segment is complete, and another one follows. */
    void finish() throws IOException {
        endBatch();
        file.truncate(end);
        file.force();
        allocatedTo = end;
    }

    /** Drops the entries from {@code next} on, which the following segment contains. Nothing is appended afterwards. */
    void endBefore(long next) {
        lastIndex = next - 1;
    }

    /** Truncates the file by this many bytes. Only for a segment that is about to be deleted. */
    void shrinkBy(long bytes) throws IOException {
        allocatedTo -= bytes;
        file.truncate(allocatedTo);
    }

    /**
     * A reader whose current frame is the entry at {@code fromIndex}. That entry must be in this segment and must have
     * been written.
     *
     * @throws StorageException if this frame or one before it is damaged
     */
    FrameReader readerAt(long fromIndex, ReadBuffer memory, int chunkBytes) throws IOException {
        long from = index.offsetAtOrBefore(fromIndex);
        var reader = new FrameReader(memory, file, salt, from, writtenTo, Math.max(chunkBytes, 8 << 10));
        do {
            advance(reader);
        } while (reader.index() < fromIndex);
        return reader;
    }

    /** Advances to the next frame, which must exist. */
    void advance(FrameReader reader) throws IOException {
        if (!reader.next()) {
            throw new StorageException(where + " is damaged at byte " + reader.offset()
                    + ": the checksum of an entry is wrong. Check the disk, then restart this server, which will check the"
                    + " whole log");
        }
    }

    /** A reader positioned before the first frame. It reads as far as there are frames. */
    FrameReader readerFromStart(ReadBuffer memory, int chunkBytes) {
        var reader = new FrameReader(memory, file, salt, HEADER_BYTES, allocatedTo, chunkBytes);
        reader.expect(firstIndex);
        return reader;
    }

    /** A reader for a possible frame at {@code offset}. */
    FrameReader readerFrom(long offset, ReadBuffer memory) {
        return new FrameReader(memory, file, salt, offset, allocatedTo, 0);
    }

    /** Reads raw bytes. */
    int read(ByteBuffer target, long offset) throws IOException {
        return file.read(target, offset);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /** The error for an entry that had been fsynced and cannot be read. */
    static StorageException damage(String where, long offset, long index, String evidence) {
        return StorageException.lostData(
                where + " is damaged at byte " + offset + ": entry " + index + " cannot be read, but "
                        + evidence
                        + ". This server has acknowledged that entry and must not run without it");
    }

    /** The path of the segment that begins at {@code firstIndex}. */
    public static String pathOf(long firstIndex) {
        return DIRECTORY + "/" + nameOf(firstIndex);
    }

    private static String nameOf(long firstIndex) {
        String digits = Long.toString(firstIndex);
        return "0".repeat(NAME_DIGITS - digits.length()) + digits + SUFFIX;
    }

    /**
     * The file offsets of some of a segment's entries, about one for each 4 KiB, so that any entry can be found by reading
     * at most 4 KiB. The index needs 8 bytes of memory for each 4 KiB of log, or 2 MiB for 1 GiB.
     */
    private static final class SparseIndex {
        private static final int BYTES_BETWEEN_POINTS = 4 << 10;

        private final long firstIndex;
        private int[] entries = new int[16];
        private int[] offsets = new int[16];
        private int size;

        /** An index of a segment whose first entry is {@code firstIndex}. */
        SparseIndex(long firstIndex) {
            this.firstIndex = firstIndex;
        }

        /** Adds the offset of an entry, or ignores it if the last recorded one is near. */
        void note(long index, long offset) {
            if (size > 0 && offset - offsets[size - 1] < BYTES_BETWEEN_POINTS) {
                return;
            }
            if (size == entries.length) {
                entries = Arrays.copyOf(entries, size * 2);
                offsets = Arrays.copyOf(offsets, size * 2);
            }
            entries[size] = Math.toIntExact(index - firstIndex);
            offsets[size] = Math.toIntExact(offset);
            size++;
        }

        /** The offset of the entry at {@code index} or of one shortly before it. There must be such an entry. */
        long offsetAtOrBefore(long index) {
            int point = Arrays.binarySearch(entries, 0, size, Math.toIntExact(index - firstIndex));
            return offsets[point >= 0 ? point : -point - 2];
        }
    }
}
