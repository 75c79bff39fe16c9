package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A path by which RocksDB finds a directory. JNI passes strings in modified UTF-8, which encodes a character beyond
 * U+FFFF, such as an emoji, differently from the file system. RocksDB reaches such a directory through a symbolic link
 * in the temporary directory.
 *
 * @param link the link to the directory's parent, which {@link #close} deletes; null if none is needed
 */
record RocksPath(Path path, @Nullable Path link) implements AutoCloseable {

    /**
     * The path for a directory, which need not exist. Its own name must be ASCII.
     *
     * @throws StorageException if it needs a link that cannot be created
     */
    static RocksPath of(Path directory) {
        return of(directory, List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/tmp")));
    }

    /** The same, with a link in the first usable one of these directories. */
    static RocksPath of(Path directory, List<Path> temporaryDirectories) {
        if (survivesJni(directory)) {
            return new RocksPath(directory, null);
        }
        Path parent = Objects.requireNonNull(directory.toAbsolutePath().getParent());
        var failures = new StringBuilder();
        for (Path temporary : temporaryDirectories.stream()
                .distinct()
                .filter(RocksPath::survivesJni)
                .toList()) {
            try {
                Path link = Files.createSymbolicLink(temporary.resolve("raftkv-store-" + UUID.randomUUID()), parent);
                return new RocksPath(link.resolve(directory.getFileName()), link);
            } catch (IOException e) {
                failures.append(" (" + temporary + ": " + FileTrouble.reason(e) + ")");
            }
        }
        throw new StorageException("the path " + directory
                + " has a character beyond U+FFFF, such as an emoji, so RocksDB needs a symbolic link to it, which"
                + " cannot be created" + failures + ". Rename the directory, or choose a place for the link with"
                + " RAFTKV_JAVA_OPTS=-Djava.io.tmpdir=DIR");
    }

    private static boolean survivesJni(Path path) {
        return path.toString().codePoints().allMatch(Character::isBmpCodePoint);
    }

    /** Whether the link was deleted. */
    boolean isBroken() {
        return link != null && !Files.exists(link);
    }

    @Override
    public void close() {
        try {
            if (link != null) {
                Files.deleteIfExists(link);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(RocksPath.class).warn("could not delete an unused link link={}", link, e);
        }
    }
}
