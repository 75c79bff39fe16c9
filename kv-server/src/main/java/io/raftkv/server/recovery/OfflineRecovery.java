package io.raftkv.server.recovery;

import io.raftkv.client.internal.BackupCatalog;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.internal.transport.CreationGuard;
import io.raftkv.raft.storage.NioDisk;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.Transport.Introductions;
import io.raftkv.server.backup.restore.BackupException;
import io.raftkv.server.backup.restore.NewDirectory;
import io.raftkv.server.backup.restore.Restore;
import io.raftkv.server.config.StartRefusedException;
import io.raftkv.server.members.ClusterIdentity;
import io.raftkv.server.members.DataParts;
import io.raftkv.server.members.StoredIdentity;
import io.raftkv.server.store.ProcessLimits;
import io.raftkv.server.store.rocksdb.DirectoryTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recovers all keyspaces from the data directories that are left of a cluster. All methods throw {@link BackupException} if
 * a directory cannot be read, because the result might then silently lack its writes.
 *
 * @param survivors these are never changed
 * @param report receives a line for each keyspace, and for each damaged replica
 * @param progress receives a line now and then
 * @param check is called when all data has been read
 */
public record OfflineRecovery(
        List<Path> survivors, Consumer<String> report, Consumer<String> progress, SourceCheck check) {

    /** Judges the result, and looks for running members of the cluster that is being recovered. */
    @FunctionalInterface
    public interface SourceCheck {
        /**
         * Throws if the recovery must not be completed.
         *
         * @param failed the keyspaces that were not recovered, or only from data with the alarm CORRUPT
         */
        void accept(CreationGuard.Source source, List<String> failed) throws BackupException;
    }

    private record Recovered(BackupCatalog catalog, CreationGuard.Source source, List<String> failed) {}

    /** Only reports. Needs temporary space for a copy of the logs. */
    public void dryRun() throws BackupException {
        Recovered recovered = recover(ProcessLimits.temporaryDirectory(), null);
        check.accept(recovered.source(), recovered.failed());
    }

    /** Writes a backup into a directory that does not exist or is empty. */
    public void save(Path backup) throws BackupException {
        requireApart(backup);
        try {
            NioDisk.open(backup);
        } catch (StorageException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        }
        try (var files = Files.list(backup)) {
            if (files.findAny().isPresent()) {
                throw new BackupException(backup + " is not empty: choose another directory");
            }
        } catch (IOException e) {
            throw new BackupException(backup + " cannot be read: " + FileTrouble.reason(e), e);
        }
        Recovered recovered = recover(backup, backup);
        check.accept(recovered.source(), recovered.failed());
        if (recovered.catalog().keyspaces().stream().allMatch(each -> each.state() == BackupCatalog.State.MISSING)) {
            throw new BackupException("no keyspace has a surviving replica with data; restore a backup");
        }
    }

    /** Writes the data directory of a member of the new cluster, as if {@code target} had the survivors as its source. */
    public Restore.Result restoreAs(Restore target) throws BackupException {
        requireApart(target.dataDir());
        return NewDirectory.write(target.dataDir(), () -> {
            var work = target.dataDir().resolve(DataParts.RECOVERING);
            var result = restoreIn(work, target);
            for (String part : DataParts.ALL) {
                DataParts.move(work.resolve("new").resolve(part), target.dataDir());
            }
            DirectoryTree.delete(work);
            return result;
        });
    }

    /** Writes the directory {@code new} in {@code work}. */
    Restore.Result restoreIn(Path work, Restore target) throws BackupException, IOException {
        var backup = work.resolve("backup");
        try {
            NioDisk.open(backup);
        } catch (StorageException e) {
            throw new BackupException(String.valueOf(e.getMessage()), e);
        }
        Recovered recovered = recover(work, backup);
        if (recovered.catalog().keyspaces().getFirst().state() == BackupCatalog.State.MISSING) {
            throw new BackupException(
                    "the keyspace default has no surviving replica, and it has the users and the list of"
                            + " keyspaces. Restore a backup; 'kvutl recover --save' saves the other keyspaces");
        }
        progress.accept("writing the new data directory");
        var result = new Restore(
                        backup,
                        target.digestPolicy(),
                        target.store(),
                        target.own(),
                        target.members(),
                        target.token(),
                        work.resolve("new"),
                        progress)
                .run();
        DirectoryTree.delete(backup);
        check.accept(recovered.source(), recovered.failed()); // last, because members may have started meanwhile
        return result;
    }

    private void requireApart(Path target) throws BackupException {
        for (Path survivor : survivors) {
            if (target.toAbsolutePath()
                    .normalize()
                    .startsWith(survivor.toAbsolutePath().normalize())) {
                throw new BackupException("cannot write to " + target + ", because recovery never changes " + survivor
                        + ": choose another directory");
            }
        }
    }

    private Recovered recover(Path scratch, @Nullable Path backup) throws BackupException {
        var members = new ArrayList<StoppedMember>();
        try {
            try {
                for (Path directory : survivors) {
                    open(directory, scratch, members);
                }
                var recovery = new RecoveryFromSurvivors(members, backup, report, progress);
                var catalog = new BackupCatalog(recovery.all());
                if (backup != null) {
                    catalog.writeTo(backup);
                }
                return new Recovered(catalog, recovery.source(), recovery.failed());
            } finally {
                for (StoppedMember member : members) {
                    member.close();
                }
            }
        } catch (IOException | StorageException e) {
            boolean isFull = e instanceof StorageException.NoSpace || e.getCause() instanceof StorageException.NoSpace;
            throw new BackupException(
                    "recovery failed while it worked in " + scratch + ": "
                            + (isFull && backup != null ? neededInAll(e) : FileTrouble.reason(e)),
                    e);
        }
    }

    /** For a copy of each log, and for the data: sorted, as a snapshot, and as the new store. */
    private String neededInAll(Exception full) {
        try {
            long ofLogs = 0;
            long ofData = 0;
            for (Path survivor : survivors) {
                ofLogs += StoppedMember.sizeOf(survivor, file -> !StoppedMember.isTable(file));
                ofData = Math.max(ofData, StoppedMember.sizeOf(survivor, StoppedMember::isTable));
            }
            long bytes = ofLogs + 3 * ofData + 2 * StorageOptions.DEFAULTS.reserveBytes();
            return "the disk is too full; it needs about " + (bytes >> 20)
                    + " MiB of free space, or more if the values compress well";
        } catch (IOException unknown) {
            return FileTrouble.reason(full);
        }
    }

    private void open(Path directory, Path scratch, List<StoppedMember> members) throws BackupException, IOException {
        ClusterIdentity owner;
        try {
            StoppedMember.requireStopped(directory);
            DataParts.requireComplete(directory);
            ForcedCluster.requireFinished(directory);
            owner = StoredIdentity.of(directory);
        } catch (IOException | StartRefusedException e) {
            throw new BackupException(directory + " cannot be used: " + FileTrouble.reason(e), e);
        }
        if (owner == null) {
            throw new BackupException(
                    directory + " is not the data directory of a member: it has no file 'member'. Check the"
                            + " path, and that its disk is mounted");
        }
        if (!members.isEmpty() && members.getFirst().owner().clusterId() != owner.clusterId()) {
            throw new BackupException(
                    directory + " belongs to cluster " + owner.hexClusterId() + ", but " + survivors.getFirst() + " to "
                            + members.getFirst().owner().hexClusterId() + "; name the directories of one cluster");
        }
        progress.accept("reading " + directory);
        members.add(StoppedMember.open(directory, owner, scratch));
        var nonces = members.getLast().nonces();
        for (int earlier = 0; earlier < members.size() - 1; earlier++) {
            if (Introductions.conflict(nonces, members.get(earlier).nonces())) {
                throw new BackupException(survivors.get(earlier) + " and " + directory
                        + " come from two bootstraps of cluster " + owner.hexClusterId()
                        + "; name only those with the original data, see kv-server/docs/split-brain.md");
            }
        }
    }
}
