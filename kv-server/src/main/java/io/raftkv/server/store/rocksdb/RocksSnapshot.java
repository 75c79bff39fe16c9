package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.internal.storage.DirectorySnapshot;
import io.raftkv.raft.internal.storage.DiskFiles;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.ReadView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;

/**
 * Makes the {@link DirectorySnapshot} of a store. For a whole database it is a RocksDB
 * checkpoint: links to the current tables, which need additional disk space once the database has replaced them. For a
 * store in a shared database it is a {@link RegionFile}.
 */
final class RocksSnapshot {
    private RocksSnapshot() {}

    /**
     * Creates a checkpoint. RocksDB first flushes its memory in this thread, with all column families at the same
     * state. Other threads can continue to write. The tables are sent as they are, so all of them are read once before: damage
     * would otherwise spread to the followers.
     *
     * @param directory must not exist
     * @param id the id of the snapshot
     * @param lastIncludedIndex reads the index of the last log entry from the checkpoint
     */
    static Snapshot take(RocksDatabase database, Path directory, long id, ToLongFunction<ReadView> lastIncludedIndex) {
        database.verifyChecksums();
        try (var checkpoint = Checkpoint.create(database.db());
                var target = RocksPath.of(directory)) {
            checkpoint.createCheckpoint(target.path().toString());
            List<SnapshotFile> files = DirectorySnapshot.files(directory);
            return new DirectorySnapshot(
                    directory, new SnapshotManifest(id, read(directory, lastIncludedIndex), files));
        } catch (RocksDBException e) {
            DiskFiles.deleteUnused(directory);
            throw database.failed("make a checkpoint", e);
        } catch (IOException e) {
            DiskFiles.deleteUnused(directory);
            throw DirectorySnapshot.unreadable(directory, e);
        } catch (RuntimeException e) {
            DiskFiles.deleteUnused(directory);
            throw e;
        }
    }

    /**
     * Copies a state into a file, so that no view stays open during the transfer. A view would keep the deleted data of
     * all stores in the database.
     *
     * @param directory must not exist
     */
    static Snapshot copy(ReadView state, Path directory, long id, long lastIncludedIndex) {
        try {
            RegionFile.write(state, Files.createDirectory(directory).resolve(RegionFile.NAME));
            return new DirectorySnapshot(
                    directory, new SnapshotManifest(id, lastIncludedIndex, DirectorySnapshot.files(directory)));
        } catch (IOException e) {
            DiskFiles.deleteUnused(directory);
            throw new StorageException.Inaccessible(
                    "a snapshot cannot be written to " + directory + ": " + FileTrouble.reason(e)
                            + "; check the disk or free some space, then restart",
                    e);
        } catch (RuntimeException e) {
            DiskFiles.deleteUnused(directory);
            throw e;
        }
    }

    private static long read(Path directory, ToLongFunction<ReadView> lastIncludedIndex) {
        var frozen = RocksDatabase.openReadOnly(directory);
        try (var view = frozen.view()) {
            return lastIncludedIndex.applyAsLong(view);
        } finally {
            frozen.release();
        }
    }
}
