package io.raftkv.raft.internal.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.raftkv.raft.snapshot.SnapshotFile;
import io.raftkv.raft.snapshot.SnapshotManifest;
import io.raftkv.raft.storage.Disk;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that describes the content of a {@link SnapshotInbox} and how much of it is durable. It is updated only
 * after that data has become durable.
 *
 * @param manifest the snapshot that is being received or is complete
 * @param durableBytes how many of its bytes would survive a power loss
 * @param stage whether the snapshot is complete
 */
record InboxProgressFile(SnapshotManifest manifest, long durableBytes, Stage stage) {
    static final String NAME = "manifest";

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.storage.InboxNote");

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d6dL, 1); // "raftkv-m"

    /** The progress of the transfer. */
    enum Stage {
        /** More bytes are expected. */
        RECEIVING(1),
        /** The snapshot is complete and may be installed. */
        COMPLETE(2);

        private final long code;

        Stage(long code) {
            this.code = code;
        }
    }

    /** Replaces the file in {@code directory}; durable on return. */
    void write(Disk disk, String directory) throws IOException {
        int size = 4 * Long.BYTES + Integer.BYTES;
        for (var file : manifest.files()) {
            size += Long.BYTES + Integer.BYTES + file.name().length();
        }
        var content = ByteBuffer.allocate(size);
        content.putLong(stage.code).putLong(durableBytes);
        content.putLong(manifest.id()).putLong(manifest.lastIncludedIndex());
        content.putInt(manifest.files().size());
        for (var file : manifest.files()) {
            byte[] name = file.name().getBytes(US_ASCII);
            content.putLong(file.bytes()).putInt(name.length).put(name);
        }
        file(disk, directory).write(content.flip());
    }

    /**
     * Reads the file in {@code directory}. Returns {@code null} if it does not exist or is damaged. In that case none
     * of the received bytes can be trusted, and the snapshot must be received again.
     */
    static @Nullable InboxProgressFile read(Disk disk, String directory) throws IOException {
        var file = file(disk, directory);
        if (!file.exists()) {
            return null;
        }
        // A process that was killed may not have fsynced the file's name. The server now relies on this file, so it
        // must survive a power loss.
        disk.forceDirectory(directory);
        var content = file.read();
        var progress = content == null ? null : parse(content);
        if (progress == null) {
            LOG.warn(
                    "discarding a partly received snapshot because its manifest is damaged; it will be sent again where=\"{}\"",
                    file.where());
        }
        return progress;
    }

    /** Returns {@code null} if a value is missing or impossible. */
    private static @Nullable InboxProgressFile parse(ByteBuffer content) {
        try {
            long code = content.getLong();
            long durableBytes = content.getLong();
            var manifest = new SnapshotManifest(content.getLong(), content.getLong(), files(content));
            long totalBytes =
                    manifest.files().stream().mapToLong(SnapshotFile::bytes).reduce(0, Math::addExact);
            if (code == Stage.COMPLETE.code && durableBytes == totalBytes) {
                return new InboxProgressFile(manifest, durableBytes, Stage.COMPLETE);
            }
            if (code == Stage.RECEIVING.code && durableBytes >= 0 && durableBytes <= totalBytes) {
                return new InboxProgressFile(manifest, durableBytes, Stage.RECEIVING);
            }
            return null;
        } catch (BufferUnderflowException | IllegalArgumentException | ArithmeticException impossible) {
            return null;
        }
    }

    /** Deletes the file in {@code directory}; durable on return. */
    static void delete(Disk disk, String directory) throws IOException {
        file(disk, directory).delete();
    }

    private static List<SnapshotFile> files(ByteBuffer content) {
        int count = count(content);
        var files = new ArrayList<SnapshotFile>();
        for (int i = 0; i < count; i++) {
            long bytes = content.getLong();
            var name = new byte[count(content)];
            content.get(name);
            files.add(new SnapshotFile(new String(name, US_ASCII), bytes));
        }
        return files;
    }

    /** Reads the number of the following items, each of which has at least one byte. */
    private static int count(ByteBuffer content) {
        int count = content.getInt();
        if (count < 0 || count > content.remaining()) {
            throw new BufferUnderflowException();
        }
        return count;
    }

    static CheckedFile file(Disk disk, String directory) {
        return new CheckedFile(disk, directory, NAME, FORMAT);
    }
}
