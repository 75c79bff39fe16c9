package io.raftkv.raft.storage;

import io.raftkv.raft.internal.storage.Subdirectory;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * The directory on disk that a server owns, with the few file system operations that its storage needs. Paths are
 * relative to that directory and use {@code /}. There are two implementations: {@link NioDisk}, and a simulated disk
 * that loses data without an fsync when the power fails.
 *
 * <p>The creation, renaming or deletion of a file is certain to survive a power loss only when {@link #forceDirectory}
 * of its directory has returned.
 *
 * <p>Several threads may use it at the same time if each uses its own files, as the log writer and the receiver of a
 * snapshot do. Files may be created and deleted while another thread lists their directory.
 */
public interface Disk {

    /**
     * Names of the files and directories in {@code directory}, sorted; empty if the directory does not exist. {@code ""} is the root.
     */
    List<String> list(String directory) throws IOException;

    /** Creates a directory and its parents durably; does nothing if it exists. */
    void createDirectory(String directory) throws IOException;

    /** Whether the file exists. */
    boolean exists(String path) throws IOException;

    /** Creates an empty file for reading and writing. Fails if the file exists. */
    DiskFile create(String path) throws IOException;

    /** Opens a file for reading and writing. Fails if it does not exist. */
    DiskFile open(String path) throws IOException;

    /** Renames a file, atomically replacing {@code to} if that exists. On Windows, {@code to} must not be open. */
    void rename(String from, String to) throws IOException;

    /**
     * Deletes a file, a symbolic link or an empty directory; does nothing if it does not exist. For another directory, it
     * does nothing or throws {@link java.nio.file.DirectoryNotEmptyException}.
     */
    void delete(String path) throws IOException;

    /** Calls fsync on {@code directory}, which makes creations, renamings and deletions in it durable. */
    void forceDirectory(String directory) throws IOException;

    /**
     * Locks the directory against other servers until the lock is closed or the process ends.
     *
     * @throws StorageException if another server holds the lock
     */
    AutoCloseable lock() throws IOException;

    /** The free space on the file system of this directory, in bytes. */
    long usableBytes() throws IOException;

    /** The part of {@link #usableBytes} that other writers of this process need, and that new entries must therefore leave. */
    default long claimedBytes() throws IOException {
        return 0;
    }

    /** The directory as operators know it, for messages. */
    String describe();

    /**
     * A directory of this disk as a disk of its own. The directory must exist. Locking it has no effect, so its owner
     * must hold the lock of this disk.
     */
    default Disk within(String directory) {
        return within(directory, () -> () -> {});
    }

    /** Like {@link #within(String)}, but {@link #lock} calls {@code locking}, which throws if the directory is in use. */
    default Disk within(String directory, Supplier<AutoCloseable> locking) {
        return new Subdirectory(this, directory, locking);
    }
}
