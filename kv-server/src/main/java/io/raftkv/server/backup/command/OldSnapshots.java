package io.raftkv.server.backup.command;

import io.raftkv.client.ctl.backup.BackupCatalog;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The snapshots in a directory whose names begin with a prefix and end with {@code .db}, and the backups that end with {@code .backup}. */
record OldSnapshots(Path directory, String prefix) {

    /** A file server dates the files by its own clock. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

    private record Snapshot(Path file, long written) {}

    /**
     * Deletes all but the newest ones. Those that are dated in the future stay and do not count: a clock was wrong, and
     * they would displace every new one.
     *
     * @return the deleted files
     * @throws BackupException also if the directory is itself a backup, whose snapshots are of different keyspaces
     */
    List<Path> prune(int keep) throws BackupException {
        if (Files.exists(directory.resolve(BackupCatalog.FILE))) {
            throw new BackupException(directory + " has a " + BackupCatalog.FILE
                    + ", so it is one backup that needs all its files; name the directory that contains the backups");
        }
        try (var files = Files.list(directory)) {
            var snapshots = new ArrayList<Snapshot>();
            for (var file : files.filter(this::isSnapshot).toList()) {
                snapshots.add(new Snapshot(file, Files.getLastModifiedTime(file).toMillis()));
            }
            long latest = Instant.now().plus(CLOCK_TOLERANCE).toEpochMilli();
            var old = snapshots.stream()
                    .filter(snapshot -> snapshot.written() <= latest)
                    .sorted(Comparator.comparingLong(Snapshot::written)
                            .thenComparing(Snapshot::file)
                            .reversed())
                    .skip(keep)
                    .map(Snapshot::file)
                    .toList();
            for (var file : old) {
                DirectoryTree.delete(file);
            }
            return old;
        } catch (IOException e) {
            throw new BackupException("cannot delete old snapshots in " + directory + ": " + FileTrouble.reason(e), e);
        }
    }

    private boolean isSnapshot(Path file) {
        var name = file.getFileName().toString();
        return name.startsWith(prefix)
                && (name.endsWith(".backup")
                        ? !Files.isSymbolicLink(file) && Files.exists(file.resolve(BackupCatalog.FILE))
                        : name.endsWith(".db") && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS));
    }
}
