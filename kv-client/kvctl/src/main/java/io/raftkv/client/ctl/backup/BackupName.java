package io.raftkv.client.ctl.backup;

import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.client.internal.SnapshotLabel;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The name that a user has chosen for a snapshot, or for the directory of a backup. Only a complete backup gets that name, and it
 * replaces only a backup of the same cluster.
 */
record BackupName(Path target) {

    /** Where the backup is written first. */
    Path part() {
        return sibling(".part");
    }

    Path sibling(String suffix) {
        return target.resolveSibling(target.getFileName() + suffix);
    }

    /**
     * Makes sure that the complete backup in {@link #part} may replace what has the name now. Renames an earlier backup whose
     * cluster is unknown.
     *
     * @throws FileSystemException if the earlier backup is of another cluster
     */
    void protectEarlierBackup(PrintWriter errors) throws IOException {
        if (!Files.exists(target) || (Files.isRegularFile(target) && Files.size(target) == 0)) {
            return;
        }
        var later = SnapshotLabel.of(part());
        // That of another user can be renamed, but not read.
        var earlier = Files.isReadable(target) ? SnapshotLabel.of(target) : Optional.<SnapshotLabel>empty();
        if (earlier.isPresent() != later.isPresent()) {
            Path aside = Files.move(target, unused(".earlier"));
            errors.println(target + " may have been a backup of another cluster, so it is kept as " + aside);
        } else if (earlier.isPresent() && earlier.get().differsFrom(later.orElseThrow())) {
            throw new FileSystemException(
                    target.toString(),
                    null,
                    "it is a backup of another cluster or keyspace, or from before a restore; check --endpoints, and"
                            + " move it away or choose another name");
        }
    }

    /** The name for a stale or incomplete backup in {@link #part}. It replaces only an equal one, because another may have more. */
    Path ofIncomplete() throws IOException {
        for (int number = 1; ; number++) {
            Path name = numbered(".incomplete", number);
            if (!Files.exists(name, LinkOption.NOFOLLOW_LINKS) || isEqual(content(name), content(part()))) {
                return name;
            }
        }
    }

    private Path unused(String suffix) {
        int number = 1;
        while (Files.exists(numbered(suffix, number), LinkOption.NOFOLLOW_LINKS)) {
            number++;
        }
        return numbered(suffix, number);
    }

    private Path numbered(String suffix, int number) {
        return sibling(number == 1 ? suffix : suffix + "-" + number);
    }

    /** A catalog has the digests of all snapshots. */
    private static Path content(Path backup) {
        return Files.isDirectory(backup) ? backup.resolve(BackupCatalog.FILE) : backup;
    }

    private static boolean isEqual(Path earlier, Path later) throws IOException {
        return Files.isReadable(earlier) && Files.mismatch(earlier, later) < 0;
    }
}
