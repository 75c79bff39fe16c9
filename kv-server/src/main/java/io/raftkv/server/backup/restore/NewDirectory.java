package io.raftkv.server.backup.restore;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.storage.MarkerFile;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A data directory while a restore or a recovery writes it. It has {@link MarkerFile#INCOMPLETE} from the first moment to the
 * last, so no server takes it for empty or for complete. A lock on that file tells a running step from an interrupted one, which
 * the next step replaces.
 */
public final class NewDirectory {

    /** Writes the parts of the directory. */
    @FunctionalInterface
    public interface Content {
        Restore.Result write() throws BackupException, IOException;
    }

    private NewDirectory() {}

    /**
     * Fills a directory that is missing, empty or incomplete. If that fails, what was written is deleted again.
     *
     * @throws BackupException if the directory or the content's source cannot be used
     */
    public static Restore.Result write(Path dataDir, Content content) throws BackupException {
        Path marker = dataDir.resolve(MarkerFile.INCOMPLETE.name());
        boolean wasInterrupted = Files.exists(marker);
        boolean existed = Files.exists(dataDir);
        try {
            if (wasInterrupted ? hasDataOfAServer(dataDir) : !DataParts.isEmpty(dataDir)) {
                throw new BackupException("data directory " + dataDir
                        + " is not empty: choose another --data-dir, or move the old data away");
            }
            var disk = NioDisk.open(dataDir);
            if (!wasInterrupted) {
                MarkerFile.INCOMPLETE.set(disk);
            }
            try (var file = FileChannel.open(marker, StandardOpenOption.WRITE);
                    var lock = file.tryLock()) {
                if (lock == null || Files.notExists(marker)) {
                    throw new BackupException("another command is writing data directory " + dataDir + "; wait for it");
                }
                try {
                    deleteParts(dataDir);
                    Restore.Result result = content.write();
                    MarkerFile.INCOMPLETE.clear(disk);
                    return result;
                } catch (BackupException | IOException | RuntimeException e) {
                    deleteParts(dataDir);
                    if (!wasInterrupted) {
                        MarkerFile.INCOMPLETE.clear(disk);
                    }
                    if (!existed) {
                        Files.delete(dataDir);
                    }
                    throw e;
                }
            }
        } catch (StorageException | StartRefusedException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new BackupException(
                    "data directory " + dataDir + " cannot be written to: " + FileTrouble.reason(e), e);
        }
    }

    /** After an interrupted step, an operator may have moved the former data back. */
    private static boolean hasDataOfAServer(Path dataDir) {
        return StoredIdentity.of(dataDir) != null && !StoredIdentity.isFreshlyRestored(dataDir);
    }

    private static void deleteParts(Path dataDir) throws IOException {
        DirectoryTree.delete(dataDir.resolve(DataParts.RECOVERING));
        Files.deleteIfExists(dataDir.resolve("member.next"));
        for (String part : DataParts.ALL) {
            DataParts.delete(dataDir.resolve(part));
        }
    }
}
