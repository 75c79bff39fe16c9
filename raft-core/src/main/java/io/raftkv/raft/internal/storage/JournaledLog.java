package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.Journal;
import io.raftkv.raft.storage.Replica;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The storage of a server whose new entries become durable in a {@link Journal}. Its own log receives them, too, but is
 * fsynced only now and then. After a crash, the journal supplies the entries that the log has lost.
 *
 * <p>The journal must not bring back entries that were deleted on purpose. So its batches carry the number in the file
 * {@code epoch}, and only batches of the current epoch count. Before the log is truncated or reset, it is fsynced and a
 * new epoch begins.
 *
 * <p>Used by one thread at a time. Methods throw {@link StorageException} if the disk fails.
 */
public final class JournaledLog {
    private static final String EPOCH_PATH = "epoch";

    /** The same file of a storage that must never be started again. */
    private static final String SALVAGED_EPOCH_PATH = "epoch.damaged";

    private static final FileFormat EPOCH_FORMAT = new FileFormat(0x7261_6674_6b76_2d65L, 1); // "raftkv-e"
    private static final int EPOCH_BYTES = 64;

    /** Entries wait in memory up to this size, which is half of the smallest {@link AppendBuffer}. */
    private static final long FLUSH_FROM_BYTES = 32 << 10;

    /** Writing a batch of this size twice would cost more than an fsync, and would keep other groups waiting. */
    private static final long OWN_FSYNC_FROM_BYTES = 256 << 10;

    private final Disk disk;
    private final RaftStorage storage;
    private final Replica replica;
    private volatile long epoch;
    private List<LogEntry> unsynced = new ArrayList<>();

    private JournaledLog(Disk disk, RaftStorage storage, Replica replica, long epoch) {
        this.disk = disk;
        this.storage = storage;
        this.replica = replica;
        this.epoch = epoch;
    }

    /** Sets up the storage of a replica in an empty directory. It {@linkplain #exists exists} when this is durable. */
    public static void create(Disk disk, long clusterId, Replica replica) throws IOException {
        create(disk, clusterId, replica, SnapshotMetadata.NONE);
    }

    /** The same with a log that begins after {@code start}; see {@link RaftStorage#bootstrap}. */
    public static void create(Disk disk, long clusterId, Replica replica, SnapshotMetadata start) throws IOException {
        RaftStorage.bootstrap(disk, new Identity(clusterId, replica.server()), start);
        writeEpoch(disk, replica, 1);
    }

    /** Whether the storage in this directory was created completely, and has not been given up. */
    public static boolean exists(Disk disk) throws IOException {
        return disk.exists(EPOCH_PATH);
    }

    /** Gives up a closed storage, durably, so that its other files can be deleted in any order. */
    public static void giveUp(Disk disk) throws IOException {
        if (exists(disk)) {
            disk.delete(EPOCH_PATH);
            disk.forceDirectory("");
        }
    }

    /** Like {@link #giveUp(Disk)}, for this log after its storage has failed. */
    public void giveUp() throws IOException {
        giveUp(disk);
    }

    /** Takes over the writes of an open storage, which must have been {@linkplain #create created} by this class. */
    public static JournaledLog open(Disk disk, RaftStorage storage) {
        return open(disk, storage, EPOCH_PATH);
    }

    /** Whether the storage in this directory was given up by {@link #salvage}. */
    public static boolean isSalvaged(Disk disk) throws IOException {
        return disk.exists(SALVAGED_EPOCH_PATH);
    }

    /**
     * Gives up a closed storage that is damaged, but lets its log have these batches, because recovery may still need
     * them. Can be repeated.
     *
     * @throws StorageException if more than the term and vote are damaged; the storage is given up nevertheless
     */
    public static void salvage(Disk disk, Identity identity, StorageOptions options, List<Journal.Batch> batches)
            throws IOException {
        if (exists(disk)) {
            disk.rename(EPOCH_PATH, SALVAGED_EPOCH_PATH);
            disk.forceDirectory("");
        }
        RaftStorage.discardVote(disk, identity);
        try (var storage = RaftStorage.open(disk, identity, options)) {
            open(disk, storage, SALVAGED_EPOCH_PATH).recover(batches);
        }
    }

    private static JournaledLog open(Disk disk, RaftStorage storage, String epochPath) {
        var block = ByteBuffer.allocate(EPOCH_BYTES);
        try (var file = disk.open(epochPath)) {
            file.read(block, 0);
        } catch (IOException e) {
            throw storage.failed("reading", e);
        }
        String where = "file " + EPOCH_PATH + " in data directory " + disk.describe();
        long[] values = CheckedBlock.values(block.flip(), EPOCH_FORMAT, 3, where);
        if (values == null || values[0] == 0 || values[1] == 0) {
            throw StorageException.lostData(where + " is damaged, so the entries in the journal cannot be used");
        }
        return new JournaledLog(disk, storage, new Replica(values[0], values[1]), values[2]);
    }

    private static void writeEpoch(Disk disk, Replica replica, long epoch) throws IOException {
        NewFile.write(
                disk,
                "",
                EPOCH_PATH,
                CheckedBlock.of(EPOCH_FORMAT, EPOCH_BYTES, replica.group(), replica.server(), epoch));
    }

    /** Like {@link RaftStorage#write}. The writes are durable when the journal has the next {@link #takeBatch batch}. */
    public void write(List<Effects.Write> writes) {
        for (Effects.Write write : writes) {
            if (write instanceof Effects.Write.Truncate || write instanceof Effects.Write.Reset) {
                beginEpoch();
            }
            storage.write(List.of(write));
            if (write instanceof Effects.Write.Append(var entries)) {
                unsynced.addAll(entries);
            }
        }
    }

    private void beginEpoch() {
        force();
        try {
            long next = epoch + 1;
            writeEpoch(disk, replica, next);
            epoch = next;
        } catch (IOException e) {
            throw storage.failed("writing", e);
        }
    }

    private void force() {
        storage.sync();
        unsynced.clear();
    }

    /** The entries since the last call that are not durable yet; may be none. */
    public Journal.Batch takeBatch() {
        if (LogEntry.sizeOf(unsynced) >= OWN_FSYNC_FROM_BYTES || storage.hasMoreToFree()) {
            force();
        } else {
            storage.flushFrom(FLUSH_FROM_BYTES);
        }
        var batch = new Journal.Batch(replica, epoch, unsynced);
        unsynced = new ArrayList<>();
        return batch;
    }

    /** Appends the entries of these batches that the log has lost; durable on return. Can be repeated. */
    public void recover(List<Journal.Batch> batches) {
        for (Journal.Batch batch : batches) {
            long next = storage.lastIndex() + 1;
            var lost = batch.entries().stream()
                    .filter(entry -> entry.index() >= next)
                    .toList();
            if (batch.epoch() != epoch || lost.isEmpty()) {
                continue;
            }
            if (lost.getFirst().index() != next) {
                throw StorageException.lostData("the log in data directory " + disk.describe() + " ends at entry "
                        + (next - 1) + ", but the journal continues with entry "
                        + lost.getFirst().index());
            }
            requireAppendable(lost);
            storage.write(List.of(new Effects.Write.Append(lost)));
        }
        storage.sync();
    }

    /** The storage trusts its caller, but these entries were read from a file. */
    private void requireAppendable(List<LogEntry> entries) {
        var state = storage.recovered(0);
        var previous = state.termRuns().isEmpty()
                ? state.snapshot().lastIncluded()
                : state.termRuns().getLast();
        for (LogEntry entry : entries) {
            if (entry.term() < previous.term() || entry.term() > state.currentTerm()) {
                throw StorageException.lostData(
                        describe(entry) + " should have a term from " + previous.term() + " to " + state.currentTerm());
            }
            if (entry.type() == EntryType.CONFIGURATION) {
                try {
                    var _ = Configuration.decode(entry.payload());
                } catch (IllegalArgumentException e) {
                    throw new StorageException(describe(entry) + " cannot be read: " + e.getMessage(), e);
                }
            }
            previous = entry.position();
        }
    }

    private String describe(LogEntry entry) {
        return "the journal's entry " + entry.position() + " for the log in data directory " + disk.describe();
    }
}
