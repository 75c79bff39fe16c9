package io.raftkv.raft.internal.storage;

import io.raftkv.raft.snapshot.Snapshot;
import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot that consists of the files of a directory. Closing it deletes the directory. */
public final class DirectorySnapshot implements Snapshot {
    private final Path directory;
    private final SnapshotManifest manifest;

    /** The file that was read last, which is usually also the next one. */
    private @Nullable OpenFile open;

    /** Takes over a directory with the files of this manifest. */
    public DirectorySnapshot(Path directory, SnapshotManifest manifest) {
        this.directory = directory;
        this.manifest = manifest;
    }

    /** The files of a directory, by name. */
    public static List<SnapshotFile> files(Path directory) throws IOException {
        var files = new ArrayList<SnapshotFile>();
        try (var entries = Files.list(directory)) {
            for (Path file : entries.sorted().toList()) {
                files.add(new SnapshotFile(file.getFileName().toString(), Files.size(file)));
            }
        }
        return files;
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
                if (next.channel.size() > file.bytes()) {
                    throw new IOException(
                            "the state has appended to file " + file.name() + " after making a hard link to it");
                }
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
            DiskFiles.deleteUnused(directory);
        }
    }

    private void closeFile() throws IOException {
        var last = open;
        open = null;
        if (last != null) {
            last.channel.close();
        }
    }

    /** The exception for a failure to read such a directory. */
    public static StorageException unreadable(Path directory, IOException e) {
        return new StorageException.Inaccessible(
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
