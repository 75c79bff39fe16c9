package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks, moves and deletes the parts of a data directory. An operator may have put any directory in it on another disk, with a
 * symbolic link or a mount. Such a directory stays where it is, and only its content changes.
 */
public final class DataParts {
    /** The parts, in the order in which a new directory gets them. */
    public static final List<String> ALL = List.of("member", "keyspaces", "store", "raft");

    /** The directory with the work of a recovery in progress. */
    public static final String RECOVERING = "recovering";

    private static final String OF_FILE_SYSTEM = "lost+found";

    /** What a server leaves that has waited without data. */
    private static final Set<String> NOT_DATA = Set.of("claim", "claim.next", "forced");

    private DataParts() {}

    /** Whether no restore or recovery is writing this directory, or was interrupted. Earlier releases wrote no marker. */
    public static boolean isComplete(Path dataDir) {
        return !Files.exists(dataDir.resolve(MarkerFile.INCOMPLETE.name()))
                && !(Files.exists(dataDir.resolve(RECOVERING)) && Files.notExists(dataDir.resolve("member")));
    }

    /** Throws {@link StartRefusedException} unless the directory {@link #isComplete}. */
    public static void requireComplete(Path dataDir) {
        if (!isComplete(dataDir)) {
            throw new StartRefusedException(String.valueOf(
                    MarkerFile.INCOMPLETE.refusal(dataDir.toString()).getMessage()));
        }
    }

    /** The message of the first log that has {@link MarkerFile#LOST_WRITES}, in any keyspace. */
    public static Optional<String> lostWrites(Path dataDir) {
        try {
            return Stream.concat(
                            Stream.of(dataDir.resolve("raft")),
                            entries(dataDir.resolve("keyspaces/raft/replicas")).stream())
                    .filter(log -> Files.exists(log.resolve(MarkerFile.LOST_WRITES.name())))
                    .findFirst()
                    .map(log -> MarkerFile.LOST_WRITES.refusal(log.toString()).getMessage()
                            + ". See 'A rolled-back disk' in kv-server/docs/split-brain.md");
        } catch (IOException e) {
            throw new StorageException("data directory " + dataDir + " cannot be read: " + FileTrouble.reason(e), e);
        }
    }

    /** Whether a data directory has nothing that a restore could harm. */
    public static boolean isEmpty(Path dataDir) throws IOException {
        for (Path entry : entries(dataDir)) {
            if (!NOT_DATA.contains(nameOf(entry)) && !(ALL.contains(nameOf(entry)) && hasNoFile(entry))) {
                return false;
            }
        }
        return true;
    }

    static boolean hasNoFile(Path top) throws IOException {
        for (Path entry : entries(top)) {
            if (!hasNoFile(entry)) {
                return false;
            }
        }
        return Files.isDirectory(top);
    }

    /** Moves a part, if it exists, into a directory. Durable on return. After an interruption, the same call finishes it. */
    public static void move(Path part, Path directory) throws IOException {
        if (Files.notExists(part)) {
            return;
        }
        Path target = directory.resolve(nameOf(part));
        if (containsOtherDisk(part) || Files.isDirectory(target) || !rename(part, target)) {
            moveContent(part, target);
        }
        NioDisk.open(directory).forceDirectory("");
    }

    private static boolean rename(Path from, Path to) throws IOException {
        try {
            Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (AtomicMoveNotSupportedException otherDisk) {
            return false;
        }
    }

    private static void moveContent(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            NioDisk.open(to);
            for (Path entry : entries(from)) {
                move(entry, to);
            }
            NioDisk.open(from).forceDirectory("");
        } else {
            copy(from, to);
        }
        delete(from);
    }

    /** Copies a file, or a directory with its content. Durable on return. */
    static void copy(Path from, Path to) throws IOException {
        if (Files.isDirectory(from)) {
            NioDisk.open(to);
            for (Path entry : entries(from)) {
                copy(entry, to.resolve(nameOf(entry)));
            }
            return;
        }
        Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
        try (var copy = FileChannel.open(to, StandardOpenOption.WRITE)) {
            copy.force(true);
        }
        NioDisk.open(to.resolveSibling(".")).forceDirectory("");
    }

    /** Deletes a part, if it exists. */
    public static void delete(Path part) throws IOException {
        for (Path entry : entries(part)) {
            delete(entry);
        }
        if (!containsOtherDisk(part)) {
            Files.deleteIfExists(part);
        }
    }

    private static boolean containsOtherDisk(Path top) throws IOException {
        for (Path entry : entries(top)) {
            if (containsOtherDisk(entry)) {
                return true;
            }
        }
        return Files.isDirectory(top) && (Files.isSymbolicLink(top) || isMountPoint(top));
    }

    static boolean isMountPoint(Path directory) throws IOException {
        Path mounts = Path.of("/proc/self/mounts");
        if (Files.isReadable(mounts)) { // Linux also has bind mounts, which are on the device of their parent
            String listed = " " + directory.toRealPath().toString().replace(" ", "\\040") + " ";
            if (new String(Files.readAllBytes(mounts), StandardCharsets.UTF_8).contains(listed)) {
                return true;
            }
        }
        return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
                && !Files.getAttribute(directory, "unix:dev")
                        .equals(Files.getAttribute(directory.resolve(".."), "unix:dev"));
    }

    /** None for a file. The identity of a log comes last, because it shows that there still is data. */
    static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (var entries = Files.list(directory)) {
            return entries.filter(entry -> !nameOf(entry).equals(OF_FILE_SYSTEM))
                    .sorted(Comparator.comparing(entry -> nameOf(entry).equals("identity")))
                    .toList();
        }
    }

    static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** The size of some of the files at or below a path, which may be missing. Follows links. */
    public static long sizeOf(Path root, Predicate<Path> isCounted) throws IOException {
        if (Files.notExists(root)) {
            return 0;
        }
        try (var files = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
            return files.filter(Files::isRegularFile)
                    .filter(isCounted)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}
