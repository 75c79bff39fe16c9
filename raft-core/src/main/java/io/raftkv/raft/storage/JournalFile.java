package io.raftkv.raft.storage;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.internal.storage.CheckedBlock;
import io.raftkv.raft.internal.storage.FileFormat;
import io.raftkv.raft.internal.storage.Frame;
import io.raftkv.raft.internal.storage.IdentityFile;
import io.raftkv.raft.internal.storage.NewFile;
import io.raftkv.raft.internal.storage.Sector;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** One file of the {@link Journal}: a header, then one record for each fsync. The package description has the format. */
final class JournalFile implements AutoCloseable {
    static final String DIRECTORY = "journal";

    private static final String SUFFIX = ".journal";
    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d6aL, 1); // "raftkv-j"
    private static final int HEADER_BYTES = 64;
    private static final int RECORD_HEAD_BYTES = 2 * Integer.BYTES;
    private static final int BATCH_HEAD_BYTES = 4 * Long.BYTES + Integer.BYTES;
    private static final int ENTRY_HEAD_BYTES = 3 * Long.BYTES + 1 + Integer.BYTES;
    private static final byte[] ZEROS = new byte[Sector.BYTES];

    private final DiskFile file;
    private final long number;
    private final long firstNeeded;
    private ByteBuffer memory = ByteBuffer.allocate(0);
    private long end = Sector.BYTES;
    private long allocatedTo = Sector.BYTES;

    private JournalFile(DiskFile file, long number, long firstNeeded) {
        this.file = file;
        this.number = number;
        this.firstNeeded = firstNeeded;
    }

    /** The numbers of the files, ascending. */
    static List<Long> list(Disk disk) throws IOException {
        return disk.list(DIRECTORY).stream()
                .filter(name -> name.matches("\\d{18}\\" + SUFFIX))
                .map(name -> Long.valueOf(name.substring(0, name.length() - SUFFIX.length())))
                .toList();
    }

    /**
     * Creates a file without records; durable on return.
     *
     * @param firstNeeded the number of the first file that recovery must read while this one is the last
     */
    static JournalFile create(Disk disk, Identity owner, long number, long firstNeeded) throws IOException {
        var header = CheckedBlock.of(FORMAT, HEADER_BYTES, owner.clusterId(), owner.serverId(), number, firstNeeded);
        NewFile.write(disk, DIRECTORY, nameOf(number), header, ByteBuffer.allocate(Sector.BYTES - HEADER_BYTES));
        return new JournalFile(disk.open(pathOf(number)), number, firstNeeded);
    }

    static void delete(Disk disk, long number) throws IOException {
        disk.delete(pathOf(number));
    }

    /** Cuts this many bytes off a file, or deletes it if it has no more than that. Returns the size that it had. */
    static long free(Disk disk, long number, long bytes) throws IOException {
        long size;
        try (var file = disk.open(pathOf(number))) {
            size = file.size();
            if (size > bytes) {
                file.truncate(size - bytes);
                return size;
            }
        }
        delete(disk, number);
        return size;
    }

    long number() {
        return number;
    }

    long firstNeeded() {
        return firstNeeded;
    }

    long bytes() {
        return end;
    }

    /** Writes one record and fsyncs it. If the file must grow, zeros follow it up to a multiple of {@code stepBytes}. */
    void append(List<Journal.Batch> batches, long stepBytes) throws IOException {
        int length = 0;
        for (var batch : batches) {
            length += BATCH_HEAD_BYTES;
            for (var entry : batch.entries()) {
                length += ENTRY_HEAD_BYTES + entry.payload().remaining();
            }
        }
        long newEnd = Sector.atOrAfter(end + RECORD_HEAD_BYTES + length);
        long writeTo = newEnd <= allocatedTo ? newEnd : Math.ceilDiv(newEnd, stepBytes) * stepBytes;
        int bytes = Math.toIntExact(writeTo - end);
        if (memory.capacity() < bytes) {
            memory = ByteBuffer.allocate(bytes);
        }
        memory.clear().limit(bytes).putInt(0).putInt(length);
        batches.forEach(this::put);
        memory.putInt(0, checksum(number, end, memory.slice(RECORD_HEAD_BYTES, length)));
        while (memory.hasRemaining()) {
            memory.put(ZEROS, 0, Math.min(ZEROS.length, memory.remaining()));
        }
        file.write(new ByteBuffer[] {memory.flip()}, end);
        file.force();
        end = newEnd;
        allocatedTo = Math.max(allocatedTo, writeTo);
    }

    private void put(Journal.Batch batch) {
        memory.putLong(batch.replica().group())
                .putLong(batch.replica().server())
                .putLong(batch.epoch());
        memory.putLong(batch.entries().getFirst().index())
                .putInt(batch.entries().size());
        for (LogEntry entry : batch.entries()) {
            memory.putLong(entry.term()).put(Frame.codeOf(entry.type()));
            memory.putLong(entry.proposer()).putLong(entry.proposal());
            memory.putInt(entry.payload().remaining()).put(entry.payload().duplicate());
        }
    }

    /** The number of the first file that recovery must read, according to the file with this number. */
    static long firstNeeded(Disk disk, Identity owner, long number) throws IOException {
        return checkHeader(bytesOf(disk, number, HEADER_BYTES), disk, owner, number);
    }

    /**
     * The batches of a file, in order.
     *
     * @param mayBeTorn whether its last record may belong to an fsync that never returned
     * @throws StorageException if the file is missing or damaged
     */
    static List<Journal.Batch> read(Disk disk, Identity owner, long number, boolean mayBeTorn) throws IOException {
        var bytes = bytesOf(disk, number, Integer.MAX_VALUE);
        checkHeader(bytes, disk, owner, number);
        var batches = new ArrayList<Journal.Batch>();
        int at = Sector.BYTES;
        for (var record = recordAt(bytes, number, at); record != null; record = recordAt(bytes, number, at)) {
            try {
                while (record.hasRemaining()) {
                    batches.add(batchIn(record));
                }
            } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
                throw new StorageException(where(disk, number) + " has a malformed record at offset " + at, e);
            }
            at = Math.toIntExact(Sector.atOrAfter((long) at + RECORD_HEAD_BYTES + record.limit()));
        }
        // Each record was fsynced before the next one was written, so a later one proves that this one had been
        // durable.
        boolean isDamaged = !mayBeTorn && at + RECORD_HEAD_BYTES <= bytes.limit() && bytes.getLong(at) != 0;
        for (int later = at; later < bytes.limit() && !isDamaged; later += Sector.BYTES) {
            isDamaged = recordAt(bytes, number, later) != null;
        }
        if (isDamaged) {
            throw StorageException.lostData(where(disk, number) + " is damaged at offset " + at);
        }
        return batches;
    }

    private static ByteBuffer bytesOf(Disk disk, long number, int maxBytes) throws IOException {
        if (!disk.exists(pathOf(number))) {
            throw StorageException.lostData(where(disk, number) + " is missing");
        }
        try (var file = disk.open(pathOf(number))) {
            var bytes = ByteBuffer.allocate((int) Math.min(file.size(), maxBytes));
            file.read(bytes, 0);
            return bytes.flip();
        }
    }

    /** Returns the number of the first file that is needed. */
    private static long checkHeader(ByteBuffer bytes, Disk disk, Identity owner, long number) {
        String where = where(disk, number);
        long[] values = CheckedBlock.values(bytes.slice(0, Math.min(HEADER_BYTES, bytes.limit())), FORMAT, 4, where);
        if (values == null || values[2] != number || values[3] > number) {
            throw StorageException.lostData(where + " is damaged at offset 0");
        }
        IdentityFile.requireOwner(values[0], values[1], owner, where);
        return values[3];
    }

    /** The content of the record at this offset; null if there is no intact one. */
    private static @Nullable ByteBuffer recordAt(ByteBuffer bytes, long number, int at) {
        int available = bytes.limit() - at - RECORD_HEAD_BYTES;
        int length = available > 0 ? bytes.getInt(at + Integer.BYTES) : 0;
        if (length <= 0 || length > available) {
            return null;
        }
        var content = bytes.slice(at + RECORD_HEAD_BYTES, length);
        return bytes.getInt(at) == checksum(number, at, content) ? content : null;
    }

    private static Journal.Batch batchIn(ByteBuffer record) {
        var replica = new Replica(record.getLong(), record.getLong());
        long epoch = record.getLong();
        long index = record.getLong();
        var entries = new ArrayList<LogEntry>();
        for (int count = record.getInt(); count > 0; count--) {
            long term = record.getLong();
            var type = Frame.typeOf(record.get());
            long proposer = record.getLong();
            long proposal = record.getLong();
            int length = record.getInt();
            entries.add(new LogEntry(index++, term, type, proposer, proposal, record.slice(record.position(), length)));
            record.position(record.position() + length);
        }
        return new Journal.Batch(replica, epoch, entries);
    }

    /** Includes the position, so that a payload that looks like a record is not taken for one. */
    private static int checksum(long number, long offset, ByteBuffer content) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(number)
                .putLong(offset)
                .flip());
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    private static String nameOf(long number) {
        return String.format(Locale.ROOT, "%018d%s", number, SUFFIX);
    }

    private static String pathOf(long number) {
        return DIRECTORY + "/" + nameOf(number);
    }

    private static String where(Disk disk, long number) {
        return "file " + pathOf(number) + " in data directory " + disk.describe();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
