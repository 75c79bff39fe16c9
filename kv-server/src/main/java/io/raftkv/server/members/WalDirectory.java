package io.raftkv.server.members;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.server.config.ClusterStart;
import io.raftkv.server.config.ServerConfig;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code --wal-dir}: each log gets a directory with a unique name there, and a symbolic link in the data directory. So tools need
 * only the data directory, and one that was moved aside for a recovery keeps its own log.
 *
 * <p>To move a log, the link is first created as {@code raft.link}. When the copy is durable, the log is renamed to {@code raft.moved}
 * and the link to {@code raft}, so any start can finish or repeat an interrupted move.
 */
public final class WalDirectory {
    /** The log of the first keyspace, relative to the data directory. */
    public static final String FIRST = "raft";

    /** The logs of the other keyspaces. */
    public static final String KEYSPACES = "keyspaces/raft";

    private static final Logger LOG = LoggerFactory.getLogger(WalDirectory.class);

    private final ServerConfig config;
    private final Path log;
    private final Path newLink;
    private final Path moved;

    private WalDirectory(ServerConfig config, String part) {
        this.config = config;
        this.log = config.dataDir().resolve(part);
        this.newLink = log.resolveSibling("raft.link");
        this.moved = log.resolveSibling("raft.moved");
    }

    /**
     * Must be called at each start, before the data is used.
     *
     * @throws StartRefusedException if a log is missing, or the directory is that of another member
     */
    public static void check(ServerConfig config) {
        try {
            for (String part : List.of(FIRST, KEYSPACES)) {
                var directory = new WalDirectory(config, part);
                directory.finishMove();
                directory.requireTarget();
            }
            new WalDirectory(config, FIRST).requireNoOtherLog();
        } catch (IOException e) {
            throw unusable(config, e);
        }
    }

    /**
     * Opens {@link #FIRST} or {@link #KEYSPACES}, after moving it if necessary. The disk counts as full if that of the store is, too.
     *
     * @throws StartRefusedException if the log cannot be moved
     */
    @SuppressWarnings("try") // the lock is only held
    public static Disk open(ServerConfig config, String part) {
        var directory = new WalDirectory(config, part);
        Path walDir = config.walDir();
        if (walDir != null && !Files.isSymbolicLink(directory.log)) {
            try (var _ = NioDisk.open(directory.log).lock()) {
                directory.moveTo(walDir.toAbsolutePath());
            } catch (RuntimeException inUse) {
                throw inUse;
            } catch (Exception e) {
                throw unusable(config, e);
            }
        }
        var disk = NioDisk.open(directory.log);
        return Files.isSymbolicLink(directory.log) ? disk.limitedBy(directory.log.resolveSibling("store")) : disk;
    }

    private void moveTo(Path walDir) throws IOException {
        if (DataParts.isMountPoint(log)) {
            throw new IOException(log + " is a mount point, so the log has its own disk without this flag");
        }
        var parent = NioDisk.open(log.resolveSibling("."));
        if (Files.isSymbolicLink(newLink)) {
            DirectoryTree.delete(walDir.resolve(DataParts.nameOf(Files.readSymbolicLink(newLink))));
            Files.delete(newLink);
        }
        Path target = walDir.resolve(prefix() + HexFormat.of().toHexDigits(new SecureRandom().nextLong()));
        Files.createSymbolicLink(newLink, target);
        NioDisk.open(target);
        for (Path entry : DataParts.entries(log)) {
            if (!entry.endsWith("LOCK")) { // closing it would release the lock
                DataParts.copy(entry, target.resolve(DataParts.nameOf(entry)));
            }
        }
        Files.move(log, moved, StandardCopyOption.ATOMIC_MOVE);
        parent.forceDirectory("");
        finishMove();
        LOG.info("the log is now in --wal-dir link={} directory={}", log, target);
    }

    private void finishMove() throws IOException {
        if (Files.exists(moved)
                && Files.isSymbolicLink(newLink)
                && Files.notExists(newLink)) { // the copy's disk is missing
            Files.move(moved, log, StandardCopyOption.ATOMIC_MOVE);
        } else if (Files.exists(moved) && (Files.exists(newLink) || Files.exists(log))) {
            if (Files.isSymbolicLink(newLink)) {
                publishLink();
            }
            DirectoryTree.delete(moved);
        }
    }

    private void publishLink() throws IOException {
        Files.move(newLink, log, StandardCopyOption.ATOMIC_MOVE);
        NioDisk.open(log.resolveSibling(".")).forceDirectory("");
    }

    private void requireTarget() throws IOException {
        if (!Files.isSymbolicLink(log)) {
            return;
        }
        Path walDir = config.walDir();
        if (Files.exists(log)
                && (walDir == null || (Files.exists(walDir) && log.toRealPath().startsWith(walDir.toRealPath())))) {
            return;
        }
        Path target = Files.readSymbolicLink(log);
        if (Files.exists(log)) { // a copy in the new place may be outdated
            throw new StartRefusedException("the log of data directory " + config.dataDir() + " is " + target
                    + ", which is not in --wal-dir " + walDir + "; correct the flag, or move the log there");
        }
        Path expected = walDir == null ? log : walDir.resolve(DataParts.nameOf(target));
        var owner = StoredIdentity.of(config.dataDir());
        if (Files.isDirectory(expected)) { // the operator has moved it, or mounted its disk elsewhere
            Files.deleteIfExists(newLink);
            Files.createSymbolicLink(newLink, expected.toAbsolutePath());
            publishLink();
        } else if (config.cluster().start() instanceof ClusterStart.Rebuilding rebuilding
                && (owner == null || owner.memberId() == rebuilding.damaged())) {
            LOG.warn("the log is missing, and this member is to be rebuilt directory={}", target);
        } else {
            throw new StartRefusedException("data directory " + config.dataDir() + " has its log in " + target
                    + ", which is missing; mount its disk, and check --wal-dir. If the log is lost, start with --rebuild-from-peers="
                    + (owner == null ? "ID" : owner.hexMemberId()));
        }
    }

    /** A log with this member's name may be left from before a restore. It only forbids creating an empty cluster. */
    private void requireNoOtherLog() throws IOException {
        Path walDir = config.walDir();
        if (walDir == null || Files.isSymbolicLink(log)) {
            return;
        }
        Path dataDir = config.dataDir().toAbsolutePath().normalize();
        Path absolute = walDir.toAbsolutePath().normalize();
        if (dataDir.startsWith(absolute)
                || DataParts.ALL.stream().map(dataDir::resolve).anyMatch(absolute::startsWith)) {
            throw new StartRefusedException(
                    "--wal-dir " + walDir + " overlaps the files of --data-dir; give it a directory of its own");
        }
        boolean mayCreateCluster = Files.notExists(log.resolve("identity"))
                && List.of(ClusterStart.NEW, ClusterStart.AUTO)
                        .contains(config.cluster().startUnlessLost());
        for (Path entry : DataParts.entries(walDir)) {
            if (DataParts.hasNoFile(entry) || DataParts.nameOf(entry).startsWith(".")) {
                continue;
            }
            if (!DataParts.nameOf(entry).startsWith(prefix())) {
                throw new StartRefusedException(
                        "--wal-dir " + walDir + " has " + entry.getFileName() + ", which is not a log of "
                                + config.name() + "; give each member an empty directory of its own");
            }
            if (mayCreateCluster) {
                throw new StartRefusedException(
                        "--wal-dir has the log " + entry + ", but data directory " + config.dataDir()
                                + " is empty; mount its disk, and check --data-dir. If the data is lost, start with --rebuild-from-peers, or move the log away");
            }
        }
    }

    private String prefix() {
        return URLEncoder.encode(config.name(), StandardCharsets.UTF_8) + "@";
    }

    private static StartRefusedException unusable(ServerConfig config, Exception cause) {
        return new StartRefusedException(
                "--wal-dir " + config.walDir() + " cannot be used: " + FileTrouble.reason(cause)
                        + "; fix that, and start the server again",
                cause);
    }
}
