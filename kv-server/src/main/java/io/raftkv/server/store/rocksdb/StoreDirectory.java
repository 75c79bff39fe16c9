package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.CurrentFile;
import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.SnapshotInbox;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.DamagedStoreException;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The locked directory of a store. Knows which of its RocksDB directories is the current one, and how to replace it.
 * The package description lists the contents.
 *
 * <p>Used by the thread that opens the store, and later by the one that installs snapshots. The methods that do not
 * concern the current RocksDB directory are safe for use by any thread.
 */
final class StoreDirectory implements AutoCloseable {
    /** The directory for received snapshots. */
    static final String INBOX = "inbox";

    private static final CurrentFile FIRST = new CurrentFile(1, 0);
    private static final String CHECKPOINT_PREFIX = "checkpoint-";
    private static final String TEMPORARY_PREFIX = "temporary-";
    private static final String ROCKSDB_CURRENT = "CURRENT";
    private static final String TABLE_SUFFIX = ".sst";

    private final Path root;
    private final Disk disk;
    private final DiskBudget budget;
    private final AutoCloseable lock;
    private CurrentFile current;

    private StoreDirectory(Path root, Disk disk, AutoCloseable lock, CurrentFile current) {
        this.root = root;
        this.disk = disk;
        this.budget = DiskBudget.of(root);
        this.lock = lock;
        this.current = current;
    }

    /**
     * Locks a directory, creates it if it does not exist, and finds the current state in it.
     *
     * @throws StorageException if the directory is locked by another process, damaged, or not writable
     */
    static StoreDirectory open(Path root) {
        return open(root, NioDisk.open(root));
    }

    /** The same with a disk for this directory. */
    static StoreDirectory open(Path root, Disk disk) {
        AutoCloseable lock = lock(root, disk);
        try {
            return new StoreDirectory(root, disk, lock, current(disk));
        } catch (IOException e) {
            unlock(root, lock);
            throw failed(root, "be opened", e);
        } catch (RuntimeException e) {
            unlock(root, lock);
            throw e;
        }
    }

    private static AutoCloseable lock(Path root, Disk disk) {
        try {
            return disk.lock();
        } catch (StorageException e) {
            throw new StorageException(
                    "the store in " + root + " is in use by another process; stop the server that uses this data"
                            + " directory, or give this server another --data-dir",
                    e);
        } catch (IOException e) {
            throw failed(root, "be locked", e);
        }
    }

    private static CurrentFile current(Disk disk) throws IOException {
        Optional<CurrentFile> current = CurrentFile.read(disk, DamagedStoreException::new);
        List<String> databases =
                disk.list("").stream().filter(StoreDirectory::isDatabase).toList();
        if (current.isPresent()) {
            String live = databaseName(current.get().number());
            if (!disk.exists(live + "/" + ROCKSDB_CURRENT)) { // RocksDB would create an empty database
                throw new DamagedStoreException("directory " + live + ", which contained the state of the store in "
                        + disk.describe() + ", is missing or empty");
            }
            return current.get();
        }
        // An interrupted first start leaves only the first directory.
        if (!databases.isEmpty() && !databases.equals(List.of(databaseName(FIRST.number())))) {
            throw new DamagedStoreException("file " + CurrentFile.NAME + " of the store in " + disk.describe()
                    + " is missing, so it is unknown which of the directories " + databases + " contains the state");
        }
        return FIRST;
    }

    /** The path, for messages. */
    String describe() {
        return root.toString();
    }

    /** The directory as a disk, for other users of it. */
    Disk disk() {
        return disk;
    }

    DiskBudget budget() {
        return budget;
    }

    /** The current RocksDB directory, which does not exist before the first start. */
    Path live() {
        return root.resolve(databaseName(current.number()));
    }

    /** The snapshot that the current state was created from, 0 for none. */
    long installedSnapshot() {
        return current.snapshotId();
    }

    /** The directory for a checkpoint. The next start deletes directories with this prefix. */
    Path checkpoint(long snapshotId) {
        return root.resolve(CHECKPOINT_PREFIX + Long.toHexString(snapshotId));
    }

    /** Whether a checkpoint has links to the tables of a RocksDB directory. The snapshots of a shared database are only copies. */
    static boolean hasCheckpointBeside(Path database) {
        var siblings =
                database.resolveSibling(".").toFile().listFiles((parent, name) -> name.startsWith(CHECKPOINT_PREFIX));
        return siblings != null
                && Arrays.stream(siblings).anyMatch(checkpoint -> !new File(checkpoint, RegionFile.NAME).exists());
    }

    /**
     * The inbox in a subdirectory. After a crash, it may still contain the snapshot that was installed last, which is
     * then deleted.
     */
    SnapshotInbox inbox(String name, long installedSnapshot) {
        var inbox = new SnapshotInbox(disk, name);
        SnapshotManifest received = inbox.completed();
        if (received != null && received.id() == installedSnapshot) {
            inbox.discard();
        }
        return inbox;
    }

    /**
     * The snapshot that is to be installed.
     *
     * @throws DamagedStoreException if the inbox has no complete snapshot that ends at this index
     */
    static SnapshotManifest received(SnapshotInbox inbox, long lastIncludedIndex) {
        SnapshotManifest received = inbox.completed();
        if (received == null || received.lastIncludedIndex() != lastIncludedIndex) {
            throw DamagedStoreException.snapshotMissing(lastIncludedIndex);
        }
        return received;
    }

    /** The path of a file or a subdirectory. */
    Path resolve(String name) {
        return root.resolve(name);
    }

    /**
     * A new file that is deleted when it is closed. If the process ends before that, the next start deletes it.
     *
     * @return null if the budget has no room for a copy of this size
     */
    @Nullable
    FileChannel temporaryFile(long bytes) {
        Path path = temporaryPath(bytes);
        if (path == null) {
            return null;
        }
        try {
            return FileChannel.open(
                    path,
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw failed(root, "create a temporary file", e);
        }
    }

    /** A name that the next start deletes; null in the same case as for {@link #temporaryFile}. */
    @Nullable
    Path temporaryPath(long bytes) {
        return budget.hasRoomForCopy(0, bytes) ? root.resolve(TEMPORARY_PREFIX + UUID.randomUUID()) : null;
    }

    /** Called when the state was opened successfully. From now on it must exist. Deletes leftovers of earlier runs. */
    void opened() {
        try {
            if (!disk.exists(CurrentFile.NAME)) {
                current.write(disk);
            }
            // If the process was killed, the new CURRENT may exist only in the page cache. It must be durable before
            // the old directory is deleted.
            disk.forceDirectory("");
            for (String name : disk.list("")) {
                boolean dead = isDatabase(name) && !name.equals(databaseName(current.number()));
                if (dead
                        || name.startsWith(CHECKPOINT_PREFIX)
                        || name.startsWith(TEMPORARY_PREFIX)
                        || name.equals(CurrentFile.TEMPORARY_NAME)) {
                    DirectoryTree.delete(root.resolve(name));
                }
            }
        } catch (IOException e) {
            throw failed(root, "be opened", e);
        }
    }

    /**
     * Creates a RocksDB directory from the files of a received snapshot, and keeps these files. Tables are linked,
     * because RocksDB never changes them. The few other files are small and are copied.
     */
    Path prepareNext(SnapshotInbox inbox, SnapshotManifest received) {
        String name = databaseName(current.number() + 1);
        Path next = root.resolve(name);
        try {
            DirectoryTree.delete(next);
            disk.createDirectory(name);
            Disk files = DiskFiles.at(root);
            for (SnapshotFile file : received.files()) {
                DiskFiles.copyDurably(
                        files,
                        inbox.pathOf(file.name()),
                        files,
                        name + "/" + file.name(),
                        file.name().endsWith(TABLE_SUFFIX));
            }
            return next;
        } catch (IOException e) {
            throw failed(root, "take over the snapshot that was received", e);
        }
    }

    /** Makes the prepared directory the current one, durably. */
    void switchToNext(long snapshotId) {
        var next = new CurrentFile(current.number() + 1, snapshotId);
        try {
            disk.forceDirectory(databaseName(next.number()));
            next.write(disk);
        } catch (IOException e) {
            throw failed(root, "take over the snapshot that was received", e);
        }
        current = next;
    }

    /** Releases the lock. */
    @Override
    public void close() {
        unlock(root, lock);
    }

    private static void unlock(Path root, AutoCloseable lock) {
        try {
            lock.close();
        } catch (Exception e) {
            throw new StorageException("the store in " + root + " cannot be unlocked: " + FileTrouble.reason(e), e);
        }
    }

    static StorageException failed(Path root, String what, IOException e) {
        return new StorageException(
                "the store in " + root + " cannot " + what + ": " + FileTrouble.reason(e)
                        + (e instanceof AccessDeniedException
                                ? "; check the directory's owner and permissions"
                                : "; fix the cause")
                        + ", then restart",
                e);
    }

    private static String databaseName(long number) {
        return Long.toString(number);
    }

    private static boolean isDatabase(String name) {
        return !name.isEmpty() && name.chars().allMatch(c -> c >= '0' && c <= '9');
    }
}
