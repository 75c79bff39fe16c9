package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A file that exists while the end of the log is being deleted. It contains the index of the first deleted entry.
 *
 * <p>A power failure during a truncation can leave some of the deleted segments without others, or a file with its old
 * length and holes of zeros. Without this marker, that would look like damage to entries that had been fsynced. With it,
 * recovery knows that the entries were being deleted, and finishes the truncation.
 */
final class TruncationMarker {
    private static final String NAME = "truncation";
    private static final String PATH = Segment.DIRECTORY + "/" + NAME;
    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d74L, 1); // "raftkv-t"
    private static final int SIZE_BYTES = 64;

    /** No truncation is in progress. */
    static final long NONE = Long.MAX_VALUE;

    private TruncationMarker() {}

    /** Announces that the entry at {@code fromIndex} and all later ones will be deleted; durable on return. */
    static void write(Disk disk, long fromIndex) throws IOException {
        NewFile.write(disk, Segment.DIRECTORY, NAME, CheckedBlock.of(FORMAT, SIZE_BYTES, fromIndex));
    }

    /**
     * Removes the marker after the truncation; durable on return. Nothing may be appended before, or recovery could
     * delete the new entries because of the old marker.
     */
    static void remove(Disk disk) throws IOException {
        // First the deletions of segments, or some of these could come back without the marker.
        disk.forceDirectory(Segment.DIRECTORY);
        disk.delete(PATH);
        disk.forceDirectory(Segment.DIRECTORY);
    }

    /**
     * The index of the first entry to delete, {@link #NONE} if no truncation is in progress.
     *
     * @param snapshotIndex the last entry that a snapshot has replaced; no truncation reaches it
     */
    static long read(Disk disk, long snapshotIndex) throws IOException {
        if (!disk.exists(PATH)) {
            return NONE;
        }
        var block = ByteBuffer.allocate(SIZE_BYTES);
        try (var file = disk.open(PATH)) {
            file.read(block, 0);
        }
        String where = "file " + PATH + " in data directory " + disk.describe();
        long[] values = CheckedBlock.values(block.flip(), FORMAT, 1, where);
        if (values == null || values[0] <= snapshotIndex) {
            throw StorageException.lostData(
                    where + " is damaged, so the server cannot tell which entries were being deleted when it stopped");
        }
        return values[0];
    }
}
