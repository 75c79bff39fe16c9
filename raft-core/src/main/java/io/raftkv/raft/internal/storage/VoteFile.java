package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.Invariants;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * {@code currentTerm} and {@code votedFor} on disk (P Figure 2, persistent state). If a server forgets its vote, it may
 * vote twice in a term, and two leaders may be elected. So this file must survive a crash during a write, a damaged
 * sector and a failed fsync.
 *
 * <p>The file contains the record twice, in two slots that share no {@link Sector}. Each write updates and fsyncs the
 * first slot, and only then the second. So a crash damages at most one slot, and the other one has the record from
 * before or after that write. Between writes both slots are equal, so damage to either loses nothing. The price is a
 * second fsync for each change of term, which is rare.
 *
 * <p>After a failed fsync, the system may show a vote that is not on the disk. So each start writes a new file with the
 * vote that it has read, and the server relies on that vote only when the new file is durable.
 */
public final class VoteFile implements AutoCloseable {
    public static final String PATH = "vote";

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d76L, 1); // "raftkv-v"
    private static final int SLOT_BYTES = Sector.BYTES;
    private static final int SLOTS = 2;
    private static final int VALUES = 5;

    /** The content of one slot. The slot with the higher sequence number is newer. */
    private record Vote(long sequence, long term, long votedFor) {}

    private static final Vote UNREADABLE = new Vote(0, 0, 0);

    private final DiskFile file;
    private final Identity identity;
    private Vote current;

    private VoteFile(DiskFile file, Identity identity, Vote current) {
        this.file = file;
        this.identity = identity;
        this.current = current;
    }

    /** Creates the file of a server that has never voted; durable on return. */
    static void create(Disk disk, Identity identity) throws IOException {
        replace(disk, identity, new Vote(1, 0, 0));
    }

    /** Replaces the file by one with a term that no entry exceeds. */
    static void replaceByLastTerm(Disk disk, Identity identity) throws IOException {
        replace(disk, identity, new Vote(1, Long.MAX_VALUE, 0));
    }

    private static void replace(Disk disk, Identity identity, Vote vote) throws IOException {
        NewFile.write(disk, "", PATH, encode(vote, identity), encode(vote, identity));
    }

    /**
     * Opens the file. On return, its content is durable.
     *
     * @throws StorageException if neither slot can be read, or the file belongs to another server
     */
    static VoteFile open(Disk disk, Identity identity) throws IOException {
        var latest = readLatest(disk, identity);
        replace(disk, identity, latest);
        return new VoteFile(disk.open(PATH), identity, latest);
    }

    private static Vote readLatest(Disk disk, Identity identity) throws IOException {
        String where = "file " + PATH + " in data directory " + disk.describe();
        try (var file = disk.open(PATH)) {
            var first = read(file, 0, identity, where);
            var second = read(file, 1, identity, where);
            var latest = first.sequence >= second.sequence ? first : second;
            if (latest.equals(UNREADABLE)) {
                throw StorageException.lostData(where + " is damaged at bytes 0 and " + SLOT_BYTES
                        + ": both copies of the term and vote are unreadable. Without them, this server could vote twice in"
                        + " one term");
            }
            return latest;
        }
    }

    /** The latest term that the server has seen. */
    long term() {
        return current.term;
    }

    /** The candidate that received this server's vote in that term, 0 if none. */
    long votedFor() {
        return current.votedFor;
    }

    /** Whether nothing has been written since {@link #create}. */
    boolean isPristine() {
        return current.sequence == 1 && current.term == 0;
    }

    /** Replaces the record; durable on return. */
    void write(long term, long votedFor) throws IOException {
        Invariants.check(
                term > current.term
                        || (term == current.term && (current.votedFor == 0 || current.votedFor == votedFor)),
                () -> "cannot write term " + term + " with a vote for " + Long.toHexString(votedFor) + " after "
                        + current + ": a term never falls, and a vote never changes within a term");
        current = new Vote(current.sequence + 1, term, votedFor);
        for (int slot = 0; slot < SLOTS; slot++) {
            writeSlot(slot);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    private void writeSlot(int slot) throws IOException {
        file.write(new ByteBuffer[] {encode(current, identity)}, (long) slot * SLOT_BYTES);
        file.force();
    }

    private static ByteBuffer encode(Vote vote, Identity identity) {
        return CheckedBlock.of(
                FORMAT, SLOT_BYTES, identity.clusterId(), identity.serverId(), vote.sequence, vote.term, vote.votedFor);
    }

    private static Vote read(DiskFile file, int slot, Identity expected, String where) throws IOException {
        var block = ByteBuffer.allocate(SLOT_BYTES);
        file.read(block, (long) slot * SLOT_BYTES);
        long[] values = CheckedBlock.values(block.flip(), FORMAT, VALUES, where);
        if (values == null) {
            return UNREADABLE;
        }
        IdentityFile.requireOwner(values[0], values[1], expected, where);
        return new Vote(values[2], values[3], values[4]);
    }
}
