package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.util.List;

/**
 * Distinguishes a first start from later ones. The first start creates the identity file last, when an empty vote file
 * and an empty log are durable. So a directory with an identity may have been used for voting, and must have all its
 * files. If one is missing, it was lost, and the server must not start as if it had never run (known bug wiped-voter).
 */
final class DataDirectory {

    private DataDirectory() {}

    /**
     * Sets up an empty directory, or one whose first start was interrupted.
     *
     * @throws StorageException if the directory belongs to another server, or files are missing
     */
    static void prepare(Disk disk, Identity identity) throws IOException {
        // A process that was killed may have renamed a file without fsyncing the directory. The server now relies on
        // the
        // files found here, so they must survive a power loss.
        disk.forceDirectory("");
        if (!disk.exists(IdentityFile.PATH)) {
            setUp(disk, identity);
        }
        int version = IdentityFile.check(disk, identity);
        if (!disk.exists(VoteFile.PATH)) {
            throw incomplete(disk, VoteFile.PATH, "without it, this server could vote twice in one term");
        }
        if (version < IdentityFile.VERSION) {
            IdentityFile.write(disk, identity);
        }
    }

    private static void setUp(Disk disk, Identity identity) throws IOException {
        if (disk.exists(VoteFile.PATH)) {
            requireNeverUsed(disk, identity);
        } else if (Segment.list(disk).isEmpty() && !disk.exists(LogStart.PATH)) {
            VoteFile.create(disk, identity);
        } else {
            throw incomplete(disk, IdentityFile.PATH, "there is a log");
        }
        if (Segment.list(disk).isEmpty()) {
            SegmentedLog.create(disk, identity);
        } else {
            disk.forceDirectory(Segment.DIRECTORY); // for the same reason
        }
        IdentityFile.write(disk, identity);
    }

    /**
     * Accepts only what an interrupted first start leaves: a vote file that was never updated, and possibly an empty
     * log.
     */
    private static void requireNeverUsed(Disk disk, Identity identity) throws IOException {
        try (var vote = VoteFile.open(disk, identity)) {
            if (!vote.isPristine()) {
                throw incomplete(disk, IdentityFile.PATH, "there is a vote of term " + vote.term());
            }
        }
        if (disk.exists(LogStart.PATH)) {
            throw incomplete(disk, IdentityFile.PATH, "there is a log");
        }
        var segments = Segment.list(disk);
        if (!segments.isEmpty()) {
            try (var first = Segment.open(disk, identity, segments.getFirst())) {
                if (!segments.equals(List.of(1L)) || !new TailScan(first, Segment.HEADER_BYTES).isBlank()) {
                    throw incomplete(disk, IdentityFile.PATH, "there is a log");
                }
            }
        }
    }

    private static StorageException incomplete(Disk disk, String missing, String but) {
        return StorageException.lostData("data directory " + disk.describe() + " is incomplete: file " + missing
                + " is missing, but this is not the first start: " + but);
    }
}
