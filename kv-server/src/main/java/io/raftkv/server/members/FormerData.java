package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The data of the member that this server was before it becomes another one. All files stay inside the data directory,
 * which may be a mount point.
 *
 * @param aside the directory that receives the data
 */
public record FormerData(Path dataDir, Kind kind, Path aside) {

    /** Why the data is no longer used. */
    public enum Kind {
        /** An operator may want to examine it. */
        DAMAGED,
        /** Only the latest such data is kept, because a cluster can shrink and grow again and again without an operator. */
        REMOVED;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(FormerData.class);

    private static final DateTimeFormatter TIMESTAMP = DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT);
    private static final String ANY_TIMESTAMP = "[0-9]".repeat(8) + "-" + "[0-9]".repeat(6) + "-" + "[0-9]".repeat(3);

    /** In the order in which they are moved. After a crash in between, the log shows that there still is former data. */
    private static final List<String> DATA = List.of("keyspaces", "store", "raft");

    /**
     * Checks that no server uses the data and that it can be moved, before the cluster is asked for a new id.
     *
     * @throws StartRefusedException if a check fails
     */
    static FormerData prepare(ServerConfig config, Kind kind) {
        requireUnused(config);
        var aside = asideFor(config.dataDir(), kind);
        try {
            Files.createDirectories(aside);
            var probe = Files.write(config.dataDir().resolve(kind.word() + "-probe"), new byte[0]);
            var moved = aside.resolve(probe.getFileName());
            Files.move(probe, moved, StandardCopyOption.ATOMIC_MOVE);
            Files.delete(moved);
            // Each refused start would otherwise leave an empty directory.
            Files.delete(aside);
            return new FormerData(config.dataDir(), kind, aside);
        } catch (IOException e) {
            throw new StartRefusedException(
                    kind.word() + " data cannot be moved to " + aside + ": " + FileTrouble.reason(e)
                            + ". Fix that and start again; the cluster has not replaced the member yet",
                    e);
        }
    }

    /**
     * Moves only the damaged storage of the keyspaces besides the first, together with a copy of the file {@code member}.
     *
     * @return where it is now
     * @throws StartRefusedException if it cannot be moved
     */
    public static Path moveKeyspacesAside(Path dataDir) {
        var aside = asideFor(dataDir, Kind.DAMAGED);
        try {
            Files.copy(dataDir.resolve("member"), Files.createDirectories(aside).resolve("member"));
            DataParts.move(dataDir.resolve("keyspaces"), aside);
            NioDisk.open(dataDir).forceDirectory("");
            return aside;
        } catch (IOException e) {
            throw new StartRefusedException(
                    "the damaged directory keyspaces cannot be moved to " + aside + ": " + FileTrouble.reason(e)
                            + ". Fix that and start again",
                    e);
        }
    }

    /** The directories in a data directory to which the storage of its keyspaces was moved, the oldest first. */
    public static List<Path> withKeyspaces(Path dataDir) throws IOException {
        try (var all = Files.newDirectoryStream(dataDir, Kind.DAMAGED.word() + "-" + ANY_TIMESTAMP)) {
            return StreamSupport.stream(all.spliterator(), false)
                    .filter(aside -> Files.exists(aside.resolve("keyspaces")))
                    .sorted()
                    .toList();
        }
    }

    private static Path asideFor(Path dataDir, Kind kind) {
        return dataDir.resolve(kind.word() + "-" + TIMESTAMP.format(LocalDateTime.now(ZoneOffset.UTC)));
    }

    private static void requireUnused(ServerConfig config) {
        if (!Files.isDirectory(Bootstrap.raftDirectory(config))) {
            return;
        }
        try {
            NioDisk.open(Bootstrap.raftDirectory(config)).lock().close();
        } catch (RuntimeException inUse) {
            throw inUse;
        } catch (Exception e) {
            throw new StartRefusedException(
                    "data directory " + config.dataDir() + " cannot be locked: " + e.getMessage(), e);
        }
    }

    /**
     * Moves the data, after the cluster has given this server a new id.
     *
     * @throws StartRefusedException if the data cannot be moved
     */
    void moveAside() {
        try {
            if (kind == Kind.REMOVED) {
                deleteEarlier();
            }
            Files.createDirectories(aside);
            var member = dataDir.resolve("member");
            if (Files.exists(member)) {
                // A copy, because until the file is replaced it must say that this server has lost its data.
                Files.copy(member, aside.resolve("member"));
            }
            for (var log : List.of(WalDirectory.FIRST, WalDirectory.KEYSPACES)) {
                if (Files.notExists(dataDir.resolve(log))) {
                    Files.deleteIfExists(dataDir.resolve(log)); // a link to a disk that is lost
                }
            }
            for (var name : DATA) {
                DataParts.move(dataDir.resolve(name), aside);
            }
        } catch (IOException e) {
            throw new StartRefusedException(
                    kind.word() + " data cannot be moved to " + aside + ": " + FileTrouble.reason(e)
                            + ". The cluster has already replaced this member; fix that and start"
                            + " again with the same flags",
                    e);
        }
        LOG.info("{} data moved aside to={}", kind.word(), aside);
    }

    private void deleteEarlier() throws IOException {
        try (var earlier = Files.newDirectoryStream(dataDir, kind.word() + "-" + ANY_TIMESTAMP)) {
            for (var directory : earlier) {
                DirectoryTree.delete(directory);
            }
        }
    }
}
