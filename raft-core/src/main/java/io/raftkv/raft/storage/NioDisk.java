package io.raftkv.raft.storage;

import io.raftkv.common.Internal;
import io.raftkv.common.Uninterrupted;
import io.raftkv.raft.internal.storage.DiskBudget;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A directory of the operating system's file system. */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public final class NioDisk implements Disk {
    private static final String LOCK_FILE = "LOCK";

    /**
     * Directories locked by this JVM. POSIX locks belong to the process, and closing any channel of the lock file
     * releases them all. So while one server of this JVM has the file open, no other one may open it: a directory is
     * added before its lock file is opened and removed after the file is closed.
     */
    private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

    private final Path root;

    /** See {@link #limitedBy}; otherwise the root. */
    private final Path limiting;

    private final FileAttribute<?>[] ofNewFiles;

    /**
     * A directory that is not locked, whose new files get these attributes.
     *
     * @hidden
     */
    @Internal
    public NioDisk(Path root, FileAttribute<?>... ofNewFiles) {
        this(root, root, ofNewFiles);
    }

    private NioDisk(Path root, Path limiting, FileAttribute<?>[] ofNewFiles) {
        this.root = root;
        this.limiting = limiting;
        this.ofNewFiles = ofNewFiles;
    }

    /** The same directory, whose free space counts only as far as another one has it, too, such as that of the state machine. */
    public NioDisk limitedBy(Path other) {
        return new NioDisk(root, other, ofNewFiles);
    }

    /** The same directory, in which only their owner can read new files, if the file system has POSIX permissions. */
    public NioDisk withPrivateFiles() {
        return isPosix(root)
                ? new NioDisk(root, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
                        .limitedBy(limiting)
                : this;
    }

    /**
     * Opens a directory, and creates it durably if it does not exist.
     *
     * @throws StorageException if the directory cannot be created or written to
     */
    public static NioDisk open(Path directory) {
        var disk = new NioDisk(directory);
        try {
            createDurably(directory.toAbsolutePath());
            forceNameOf(directory.toAbsolutePath()); // A process that was killed may have created it just before.
        } catch (ClosedByInterruptException e) {
            throw new StorageException("data directory " + directory + " was not opened: " + reason(e), e);
        } catch (IOException e) {
            throw new StorageException(
                    "data directory " + directory + " cannot be created: " + reason(e)
                            + ". Fix this, or give this server another directory (kv-server: --data-dir)",
                    e);
        }
        if (!Files.isWritable(directory)) {
            throw new StorageException(
                    "data directory " + directory + " cannot be written to by user " + System.getProperty("user.name")
                            + ". Change its owner or mode, or give this server another directory (kv-server: --data-dir)");
        }
        return disk;
    }

    @Override
    public List<String> list(String directory) throws IOException {
        var path = resolve(directory);
        if (!exists(path) || !Files.isDirectory(path)) {
            return List.of();
        }
        try (var files = Files.list(path)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public void createDirectory(String directory) throws IOException {
        Uninterrupted.run(() -> createDurably(resolve(directory)));
    }

    /**
     * {@inheritDoc}
     *
     * @throws StorageException if this user may not find that out. Such a file must not be mistaken for a lost one
     */
    @Override
    public boolean exists(String path) {
        return exists(resolve(path));
    }

    private static boolean exists(Path path) {
        try {
            path.getFileSystem().provider().checkAccess(path);
            return true;
        } catch (AccessDeniedException denied) {
            throw new StorageException(
                    "user " + System.getProperty("user.name") + " may not read " + path.getParent()
                            + ". Change the owner or mode of the data directory and of all that it contains",
                    denied);
        } catch (IOException missing) {
            return false;
        }
    }

    @Override
    public DiskFile create(String path) throws IOException {
        return new NioFile(
                path,
                FileChannel.open(
                        resolve(path),
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE),
                        ofNewFiles));
    }

    @Override
    public DiskFile open(String path) throws IOException {
        return new NioFile(path, FileChannel.open(resolve(path), StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    @Override
    public void delete(String path) throws IOException {
        Files.deleteIfExists(resolve(path));
    }

    @Override
    public void forceDirectory(String directory) throws IOException {
        Uninterrupted.run(() -> force(resolve(directory)));
    }

    @Override
    public AutoCloseable lock() throws IOException {
        var directory = root.toRealPath();
        if (!LOCKED_HERE.add(directory)) {
            throw inUse();
        }
        try {
            var channel = openAndLock();
            return () -> {
                try {
                    channel.close();
                } finally {
                    LOCKED_HERE.remove(directory);
                }
            };
        } catch (IOException | RuntimeException e) {
            LOCKED_HERE.remove(directory);
            throw e;
        }
    }

    @Override
    public long usableBytes() throws IOException {
        long own = usableBytes(root);
        return limiting.equals(root) ? own : Math.min(own, usableBytes(limiting));
    }

    @Override
    public long claimedBytes() throws IOException {
        var own = DiskBudget.of(root);
        return limiting.equals(root)
                ? own.claimedBytes()
                : Math.max(
                        0,
                        usableBytes()
                                - Math.min(
                                        own.bytesForNewData(),
                                        DiskBudget.of(limiting).bytesForNewData()));
    }

    /**
     * How many bytes this process may still write to the file system that holds a directory. Java's {@code FileStore} says
     * the same, but not in a chroot, where the list of mounts is missing.
     */
    public static long usableBytes(Path directory) throws IOException {
        var file = directory.toFile();
        long usable = file.getUsableSpace();
        if (usable == 0 && file.getTotalSpace() == 0) {
            throw new IOException("its file system does not report it");
        }
        return usable;
    }

    @Override
    public String describe() {
        return root.toString();
    }

    private static String reason(IOException failure) {
        return switch (failure) {
            case AccessDeniedException denied ->
                "user " + System.getProperty("user.name") + " may not create " + denied.getFile();
            case FileAlreadyExistsException exists -> exists.getFile() + " is not a directory";
            default -> FileTrouble.reason(failure);
        };
    }

    private FileChannel openAndLock() throws IOException {
        var channel = FileChannel.open(root.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                return channel;
            }
        } catch (OverlappingFileLockException e) {
            // Other code of this JVM holds the lock.
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        throw inUse();
    }

    private StorageException inUse() {
        return new StorageException("data directory " + root + " is in use by another running server (its " + LOCK_FILE
                + " file is locked). Stop that server, or give this one another directory (kv-server: --data-dir)");
    }

    /**
     * Keeps every file inside the directory, whatever its name (known bug snapshot-path-traversal).
     *
     * @hidden
     */
    @Internal
    public Path resolve(String path) {
        var base = root.toAbsolutePath().normalize();
        var resolved = base.resolve(path).normalize();
        if (!resolved.startsWith(base)) {
            throw new IllegalArgumentException("path " + path + " is outside the data directory " + root);
        }
        return resolved;
    }

    /** Creates a directory that other users cannot read, if the file system has POSIX permissions. */
    private static void createForOwner(Path directory) throws IOException {
        if (isPosix(directory)) {
            Files.createDirectory(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectory(directory);
        }
    }

    /** Creates a directory and its parents, and fsyncs the parent of each new one. */
    private static void createDurably(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        var parent = directory.getParent();
        if (parent != null) {
            createDurably(parent);
        }
        try {
            createForOwner(directory);
        } catch (FileAlreadyExistsException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
            // Another thread has created the directory, but may not have fsynced it yet.
        }
        if (parent != null) {
            force(parent);
        }
    }

    /**
     * Makes the name of a directory durable by an fsync of its parent. Where another file system is mounted there is no
     * such name, and the parent may be an image that cannot be fsynced.
     */
    private static void forceNameOf(Path directory) throws IOException {
        var parent = directory.getParent();
        if (parent != null
                && isPosix(parent)
                && Files.isReadable(parent)
                && device(parent).equals(device(directory))) {
            force(parent);
        }
    }

    private static Object device(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    private static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Does nothing on Windows, where Java cannot open a directory. A power cut may therefore lose a new name there. */
    private static void force(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return;
        }
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** An open file. A pending interrupt, which the application's code may have left, would close its channel. */
    private record NioFile(String path, FileChannel channel) implements DiskFile {

        @Override
        public long size() throws IOException {
            return Uninterrupted.call(channel::size);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            int begin = target.position();
            while (target.hasRemaining()) {
                if (Uninterrupted.call(() -> channel.read(target, position + target.position() - begin)) < 0) {
                    break;
                }
            }
            return target.position() - begin;
        }

        @Override
        public void write(ByteBuffer[] sources, long position) throws IOException {
            Uninterrupted.run(() -> writeAll(sources, position));
        }

        private void writeAll(ByteBuffer[] sources, long position) throws IOException {
            if (sources.length == 1) { // as most are, and then one system call is enough
                for (long at = position; sources[0].hasRemaining(); ) {
                    at += channel.write(sources[0], at);
                }
                return;
            }
            // Gathered writes use the channel's own position; reads pass theirs and do not change it. The system
            // accepts about 1024 buffers at a time, and may write only a part of them.
            channel.position(position);
            int first = 0;
            while (first < sources.length) {
                channel.write(sources, first, sources.length - first);
                while (first < sources.length && !sources[first].hasRemaining()) {
                    first++;
                }
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            Uninterrupted.run(() -> channel.truncate(size));
        }

        @Override
        public void force() throws IOException {
            Uninterrupted.run(() -> channel.force(false));
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
