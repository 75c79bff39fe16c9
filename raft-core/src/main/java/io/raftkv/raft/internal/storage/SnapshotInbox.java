package io.raftkv.raft.internal.storage;

import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.snapshot.SnapshotReceiver;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Stores a snapshot from another server for a state machine, without touching its current state. The inbox has its own
 * directory and holds one snapshot, complete or not: its files in {@code files/}, and a progress file that describes
 * them and says how much is durable. After a power failure, a {@linkplain SnapshotReceiver#complete completed} snapshot
 * is still complete, and an incomplete one has at least the bytes that were recorded.
 *
 * <p>Used by one thread at a time. All methods throw {@link StorageException} if the disk fails.
 */
public final class SnapshotInbox {
    private final Disk disk;
    private final String directory;
    private final String filesDirectory;

    /**
     * Refers to a directory, which the first snapshot creates.
     *
     * @param directory its path relative to the disk's root; it must not contain anything else
     */
    public SnapshotInbox(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
        this.filesDirectory = directory + "/files";
    }

    /**
     * Starts to receive a snapshot, or resumes if the current one has the same manifest. After a crash, it resumes from
     * the last recorded progress, which is at most about 16 MiB back. A snapshot with another manifest is deleted, even
     * if it is complete.
     */
    public SnapshotReceiver receive(SnapshotManifest manifest) {
        try {
            var progress = InboxProgressFile.read(disk, directory);
            if (progress != null && progress.manifest().equals(manifest)) {
                var receiver = new InboxReceiver(disk, directory, filesDirectory, progress);
                if (progress.stage() == InboxProgressFile.Stage.COMPLETE || receiver.isIntact()) {
                    return receiver;
                }
            }
            return begin(manifest);
        } catch (IOException e) {
            throw failed(disk, e);
        }
    }

    /** The snapshot in this inbox if it is complete, otherwise {@code null}. */
    public @Nullable SnapshotManifest completed() {
        try {
            var progress = InboxProgressFile.read(disk, directory);
            return progress != null && progress.stage() == InboxProgressFile.Stage.COMPLETE
                    ? progress.manifest()
                    : null;
        } catch (IOException e) {
            throw failed(disk, e);
        }
    }

    /** Opens a file of the completed snapshot. The caller must close it. */
    public DiskFile open(String name) {
        try {
            return disk.open(pathOf(name));
        } catch (IOException e) {
            throw failed(disk, e);
        }
    }

    /** The directory with the files of the snapshot. */
    public Disk files() {
        return disk.within(filesDirectory);
    }

    /** The path of a file of the snapshot on the disk. A completed file may be moved away from there to install it. */
    public String pathOf(String name) {
        return filesDirectory + "/" + name;
    }

    /**
     * Deletes the snapshot in this inbox, if any. This is atomic: files that remain after a crash are deleted later.
     */
    public void discard() {
        try {
            disk.createDirectory(filesDirectory);
            InboxProgressFile.delete(disk, directory);
            for (String name : disk.list(filesDirectory)) {
                disk.delete(pathOf(name));
            }
        } catch (IOException e) {
            throw failed(disk, e);
        }
    }

    /**
     * Deletes a snapshot that ends at or before {@code appliedIndex}, and files that remain after a crash. Must be
     * called at each start.
     */
    public void discardUpTo(long appliedIndex) {
        try {
            var progress = InboxProgressFile.read(disk, directory);
            if (progress == null || progress.manifest().lastIncludedIndex() <= appliedIndex) {
                discard();
            }
        } catch (IOException e) {
            throw failed(disk, e);
        }
    }

    private SnapshotReceiver begin(SnapshotManifest manifest) throws IOException {
        discard();
        disk.forceDirectory(filesDirectory);
        var progress = new InboxProgressFile(manifest, 0, InboxProgressFile.Stage.RECEIVING);
        progress.write(disk, directory);
        return new InboxReceiver(disk, directory, filesDirectory, progress);
    }

    static StorageException failed(Disk disk, IOException cause) {
        return new StorageException(
                "receiving a snapshot in data directory " + disk.describe() + " failed: " + FileTrouble.reason(cause)
                        + ". Repair the disk or free some space, then restart this server",
                cause);
    }
}
