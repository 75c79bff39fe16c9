package io.raftkv.server.store.rocksdb;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.FileTrouble;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.server.store.ReadView;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;

/**
 * A snapshot in a directory, which is deleted when the snapshot is closed. For a whole database it is a RocksDB
 * checkpoint: links to the current tables, which need additional disk space once the database has replaced them. For a
 * store in a shared database it is a {@link RegionFile}.
 */
final class RocksSnapshot implements Snapshot {
    private final Path directory;
    private final SnapshotManifest manifest;

    /** The file that was read last, which is usually also the next one. */
    private @Nullable OpenFile open;

    private RocksSnapshot(Path directory, SnapshotManifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /**
     * Creates a checkpoint. RocksDB first flushes its memory in this thread, with all column families at the same
     * state. Other threads can continue to write. The tables are sent as they are, so all of them are read once before: damage
     * would otherwise spread to the followers.
     *
     * @param directory must not exist
     * @param id the id of the snapshot
     * @param lastIncludedIndex reads the index of the last log entry from the checkpoint
     */
    static RocksSnapshot take(
            RocksDatabase database, Path directory, long id, ToLongFunction<ReadView> lastIncludedIndex) {
        database.verifyChecksums();
        try (var checkpoint = Checkpoint.create(database.db());
                var target = RocksPath.of(directory)) {
            checkpoint.createCheckpoint(target.path().toString());
            List<SnapshotFile> files = files(directory);
            return new RocksSnapshot(directory, new SnapshotManifest(id, read(directory, lastIncludedIndex), files));
        } catch (RocksDBException e) {
            StoreDirectory.deleteUnused(directory);
            throw database.failed("make a checkpoint", e);
        } catch (IOException e) {
            StoreDirectory.deleteUnused(directory);
            throw unreadable(directory, e);
        } catch (RuntimeException e) {
            StoreDirectory.deleteUnused(directory);
            throw e;
        }
    }

    /**
     * Copies a state into a file, so that no view stays open during the transfer. A view would keep the deleted data of
     * all stores in the database.
     *
     * @param directory must not exist
     */
    static RocksSnapshot copy(ReadView state, Path directory, long id, long lastIncludedIndex) {
        try {
            RegionFile.write(state, Files.createDirectory(directory).resolve(RegionFile.NAME));
            return new RocksSnapshot(directory, new SnapshotManifest(id, lastIncludedIndex, files(directory)));
        } catch (IOException e) {
            StoreDirectory.deleteUnused(directory);
            throw new StorageException(
                    "a snapshot cannot be written to " + directory + ": " + FileTrouble.reason(e)
                            + "; check the disk or free some space, then restart",
                    e);
        } catch (RuntimeException e) {
            StoreDirectory.deleteUnused(directory);
            throw e;
        }
    }

    private static List<SnapshotFile> files(Path directory) throws IOException {
        var files = new ArrayList<SnapshotFile>();
        try (var entries = Files.list(directory)) {
            for (Path file : entries.sorted().toList()) {
                files.add(new SnapshotFile(file.getFileName().toString(), Files.size(file)));
            }
        }
        return files;
    }

    private static long read(Path directory, ToLongFunction<ReadView> lastIncludedIndex) {
        var frozen = RocksDatabase.openReadOnly(directory);
        try (var view = frozen.view()) {
            return lastIncludedIndex.applyAsLong(view);
        } finally {
            frozen.release();
        }
    }

    @Override
    public SnapshotManifest manifest() {
        return manifest;
    }

    @Override
    public void read(long offset, ByteBuffer target) {
        try {
            long at = offset;
            while (target.hasRemaining()) {
                at += fileAt(at).read(at, target);
            }
        } catch (IOException e) {
            throw unreadable(directory, e);
        }
    }

    private OpenFile fileAt(long offset) throws IOException {
        var last = open;
        if (last != null && last.covers(offset)) {
            return last;
        }
        closeFile();
        long begin = 0;
        for (SnapshotFile file : manifest.files()) {
            if (offset < begin + file.bytes()) {
                var next = new OpenFile(FileChannel.open(directory.resolve(file.name())), begin, begin + file.bytes());
                open = next;
                return next;
            }
            begin += file.bytes();
        }
        throw new EOFException("offset " + offset + " is after the end of the snapshot, which has length " + begin);
    }

    @Override
    public void close() {
        try {
            closeFile();
        } catch (IOException e) {
            throw unreadable(directory, e);
        } finally {
            StoreDirectory.deleteUnused(directory);
        }
    }

    private void closeFile() throws IOException {
        var last = open;
        open = null;
        if (last != null) {
            last.channel.close();
        }
    }

    private static StorageException unreadable(Path directory, IOException e) {
        return new StorageException(
                "the checkpoint in " + directory + " cannot be read: " + FileTrouble.reason(e)
                        + "; check the disk, then restart",
                e);
    }

    /**
     * An open file, and its position in the snapshot.
     *
     * @param begin offset of the file's first byte
     * @param end offset after the file's last byte
     */
    private record OpenFile(FileChannel channel, long begin, long end) {
        boolean covers(long offset) {
            return offset >= begin && offset < end;
        }

        /** Reads at most up to the end of the file or of {@code target}, and returns the number of bytes. */
        int read(long offset, ByteBuffer target) throws IOException {
            int length = (int) Math.min(target.remaining(), end - offset);
            int read = channel.read(target.slice(target.position(), length), offset - begin);
            if (read < 0) {
                throw new EOFException("a file ends at " + (offset - begin) + ", but was longer before");
            }
            target.position(target.position() + read);
            return read;
        }
    }
}
