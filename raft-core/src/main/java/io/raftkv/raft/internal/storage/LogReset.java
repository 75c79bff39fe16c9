package io.raftkv.raft.internal.storage;

import io.raftkv.raft.core.SnapshotMetadata;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import java.io.IOException;

/**
 * Replaces the whole log by an empty one that begins after a snapshot (P Figure 13, 7.).
 *
 * <ol>
 *   <li>Replace {@code log/snapshot} by one that says that a reset is in progress. Before this step the old log is
 *       valid, after it the new one.
 *   <li>Delete all segments, and make that durable, because a segment of the new log may have the name of an old one.
 *   <li>Create an empty segment.
 *   <li>Replace {@code log/snapshot} by one that says that the reset is complete.
 * </ol>
 *
 * <p>Nothing is appended before the last step. So if recovery finds a reset in progress, it can repeat the other steps
 * without deleting anything that was acknowledged.
 */
final class LogReset {

    private LogReset() {}

    /** Replaces the log, whose files must be closed; durable on return. */
    static void run(Disk disk, Identity identity, SnapshotMetadata snapshot) throws IOException {
        new LogStart(LogStart.Stage.RESETTING, snapshot).write(disk, identity);
        finish(disk, identity, snapshot);
    }

    /** Completes a reset that is in progress. */
    static void finish(Disk disk, Identity identity, SnapshotMetadata snapshot) throws IOException {
        for (long firstIndex : Segment.list(disk)) {
            Segment.delete(disk, firstIndex);
        }
        disk.forceDirectory(Segment.DIRECTORY);
        Segment.create(disk, identity, snapshot.lastIncluded().index() + 1).close();
        new LogStart(LogStart.Stage.SETTLED, snapshot).write(disk, identity);
    }
}
