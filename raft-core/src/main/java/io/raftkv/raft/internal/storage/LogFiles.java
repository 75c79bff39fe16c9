package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the segments that make up the log when the server starts. Segments whose entries a snapshot has replaced may
 * still exist, complete or truncated, because the running server deletes them in small steps.
 */
final class LogFiles {
    private final Disk disk;
    private final long startIndex;

    /** The files of a log that begins after {@code snapshot}. */
    LogFiles(Disk disk, SnapshotMetadata snapshot) {
        this.disk = disk;
        this.startIndex = snapshot.lastIncluded().index() + 1;
    }

    /**
     * Deletes the segments that the log no longer needs; durable on return.
     *
     * @return the first indexes of the remaining segments, ascending; the first segment begins at or before the log's
     *     first entry
     * @throws StorageException if there is a gap between the snapshot and the log (known bug log-snapshot-gap)
     */
    List<Long> deleteForgotten() throws IOException {
        var kept = new ArrayList<>(Segment.list(disk));
        if (kept.isEmpty() || kept.getFirst() > startIndex) {
            throw gap(kept);
        }
        boolean deleted = false;
        while (kept.size() > 1 && kept.get(1) <= startIndex) {
            Segment.delete(disk, kept.removeFirst());
            deleted = true;
        }
        if (deleted) {
            disk.forceDirectory(Segment.DIRECTORY);
        }
        return kept;
    }

    private StorageException gap(List<Long> found) throws IOException {
        String why = disk.exists(LogStart.PATH)
                ? "according to file " + LogStart.PATH
                : "because there is no file " + LogStart.PATH;
        String first = found.isEmpty()
                ? "there are no log files"
                : "the first log file is " + Segment.pathOf(found.getFirst());
        return StorageException.lostData("data directory " + disk.describe() + " is incomplete: no file in "
                + Segment.DIRECTORY + "/ has entry " + startIndex + ", where the log must begin " + why + "; "
                + first);
    }

    /** The error for a segment that does not begin where the previous one ends. */
    static StorageException missing(Disk disk, long index, long nextFirstIndex) {
        return StorageException.lostData("data directory " + disk.describe() + " is incomplete: no file in "
                + Segment.DIRECTORY + "/ has entry " + index + ", but the log continues in file "
                + Segment.pathOf(nextFirstIndex));
    }
}
