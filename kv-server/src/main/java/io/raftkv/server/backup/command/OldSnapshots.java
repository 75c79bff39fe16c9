package io.raftkv.server.backup.command;

import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.client.internal.SnapshotLabel;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.BackupFile;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Deletes old backups among the snapshots {@code *.db} and the directories {@code *.backup}. A backup is deleted only if it has a
 * {@link SnapshotLabel}, and enough newer backups of the same cluster match their digests. For one use.
 */
final class OldSnapshots {

    /** A file server dates the files by its own clock. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    private static final Comparator<Backup> BY_TIME =
            Comparator.comparing(Backup::written).thenComparing(Backup::path);

    private static final Comparator<Backup> BY_CONTENT = Comparator.<Backup>comparingLong(
                    each -> each.label().appliedIndex())
            .thenComparing(BY_TIME);

    private record Backup(Path path, boolean hasAllKeyspaces, SnapshotLabel label, Instant written) {
        boolean canReplace(Backup other) {
            return hasAllKeyspaces == other.hasAllKeyspaces && !label.differsFrom(other.label);
        }
    }

    /** How many backups were deleted, and how many are damaged or incomplete and remain. */
    record Result(int deleted, int damaged) {}

    private final Path directory;
    private final String prefix;
    private final Consumer<String> report;
    private final Map<Path, Boolean> isSound = new HashMap<>();

    /**
     * Considers the names that begin with a prefix.
     *
     * @param report receives a line for each file that does not count, and regularly during long checks
     */
    OldSnapshots(Path directory, String prefix, Consumer<String> report) {
        this.directory = directory;
        this.prefix = prefix;
        this.report = report;
    }

    /**
     * Deletes all but the newest backups of each cluster.
     *
     * @throws BackupException also if the directory is itself a backup, whose snapshots are of different keyspaces
     */
    Result prune(int keep) throws BackupException {
        if (Files.exists(directory.resolve(BackupCatalog.FILE))) {
            throw new BackupException(directory + " has a " + BackupCatalog.FILE
                    + ", so it is one backup that needs all its files; name the directory that contains the backups");
        }
        try {
            int deleted = 0;
            for (var ofCluster : byCluster(list())) {
                // A copy can change the times, and a rollback of all disks the indexes, so both must call a backup old.
                var old = allButNewest(keep, ofCluster, BY_TIME);
                old.retainAll(allButNewest(keep, ofCluster, BY_CONTENT));
                for (Path path : old) {
                    DirectoryTree.delete(path);
                    isSound.remove(path);
                    deleted++;
                }
            }
            return new Result(deleted, (int)
                    isSound.values().stream().filter(sound -> !sound).count());
        } catch (IOException e) {
            throw new BackupException("cannot delete old snapshots in " + directory + ": " + FileTrouble.reason(e), e);
        }
    }

    /** A backup that is dated in the future does not count: a clock was wrong, and it would displace every new one. */
    private List<Backup> list() throws IOException {
        var latest = Instant.now().plus(CLOCK_TOLERANCE);
        var backups = new ArrayList<Backup>();
        try (var files = Files.list(directory)) {
            for (Path path : files.filter(this::isNamedLikeBackup).sorted().toList()) {
                try {
                    var label = SnapshotLabel.of(path);
                    var written = Files.getLastModifiedTime(path).toInstant();
                    boolean isDirectory = Files.isDirectory(path);
                    if (!isDirectory && Files.size(path) == 0) {
                        throw new BackupException(path + " is empty");
                    } else if (label.isEmpty()) {
                        report.accept("left alone: " + path + " does not say that a raft-kv cluster has saved it");
                    } else if (isDirectory && hasOtherFiles(path)) {
                        report.accept("left alone: " + path + " has files that are not part of the backup");
                    } else if (written.isAfter(latest)) {
                        report.accept("left alone: " + path + " is dated in the future");
                    } else {
                        backups.add(new Backup(path, isDirectory, label.get(), written));
                    }
                } catch (BackupException damaged) {
                    reportDamage(path, String.valueOf(damaged.getMessage()));
                } catch (IOException e) {
                    reportDamage(path, path + " cannot be read: " + FileTrouble.reason(e));
                }
            }
        }
        return backups;
    }

    private boolean isNamedLikeBackup(Path path) {
        var name = path.getFileName().toString();
        return name.startsWith(prefix)
                && (name.endsWith(".backup")
                        ? Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                        : name.endsWith(".db") && Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS));
    }

    /** Throws unless the catalog says that all keyspaces are current. Another backup may be all that is left of a lost majority. */
    private static boolean hasOtherFiles(Path backup) throws IOException, BackupException {
        var own = new HashSet<>(Set.of(backup.resolve(BackupCatalog.FILE)));
        for (var keyspace : Restore.catalogOf(backup).keyspaces()) {
            if (keyspace.state() != BackupCatalog.State.CURRENT) {
                throw new BackupException(backup + " has no current data of the keyspace " + keyspace.name());
            }
            own.add(keyspace.fileIn(backup));
        }
        try (var files = Files.list(backup)) {
            return !files.allMatch(own::contains);
        }
    }

    private static List<List<Backup>> byCluster(List<Backup> backups) {
        var clusters = new ArrayList<List<Backup>>();
        for (Backup backup : backups) {
            clusters.stream()
                    .filter(cluster -> cluster.stream().allMatch(backup::canReplace))
                    .findFirst()
                    .ifPresentOrElse(
                            cluster -> cluster.add(backup), () -> clusters.add(new ArrayList<>(List.of(backup))));
        }
        return clusters;
    }

    /** The backups that come before the last {@code keep} sound ones. */
    private Set<Path> allButNewest(int keep, List<Backup> backups, Comparator<Backup> order) {
        var old = new HashSet<Path>();
        int kept = 0;
        for (Backup backup : backups.stream().sorted(order.reversed()).toList()) {
            if (kept == keep) {
                old.add(backup.path());
            } else if (isSound(backup)) {
                kept++;
            }
        }
        return old;
    }

    private boolean isSound(Backup backup) {
        Path path = backup.path();
        if (!isSound.containsKey(path)) {
            try {
                if (backup.hasAllKeyspaces()) {
                    for (var keyspace : Restore.catalogOf(path).keyspaces()) {
                        Restore.requireListed(path, keyspace, BackupFile.verify(keyspace.fileIn(path), report));
                    }
                } else {
                    BackupFile.verify(path, report);
                }
                isSound.put(path, true);
            } catch (BackupException damaged) {
                reportDamage(path, String.valueOf(damaged.getMessage()));
            }
        }
        return isSound.getOrDefault(path, false);
    }

    private void reportDamage(Path path, String reason) {
        isSound.put(path, false);
        report.accept("does not count: " + reason);
    }
}
