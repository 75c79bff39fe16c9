package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file that is always replaced as a whole. After a power failure it has either its old or its new content, and
 * damage to it is detected.
 *
 * <p>Keeps no file open. Used by one thread at a time.
 */
public final class CheckedFile {
    /** Content of any size. */
    @FunctionalInterface
    public interface Content {
        /** Writes all of it. */
        void writeTo(OutputStream out) throws IOException;
    }

    private final Disk disk;
    private final String directory;
    private final String name;
    private final FileFormat format;

    /**
     * Refers to a file, which need not exist.
     *
     * @param directory its directory, relative to the disk's root and empty for the root; must exist when the file is
     *     written
     * @param name its name within the directory
     * @param magic the first bytes of the file, which identify its type
     */
    public CheckedFile(Disk disk, String directory, String name, long magic) {
        this(disk, directory, name, new FileFormat(magic, 1));
    }

    CheckedFile(Disk disk, String directory, String name, FileFormat format) {
        this.disk = disk;
        this.directory = directory;
        this.name = name;
        this.format = format;
    }

    /** Whether the file exists. */
    public boolean exists() throws IOException {
        return disk.exists(path());
    }

    /**
     * The content, from position 0 on; {@code null} if the file is damaged.
     *
     * @throws StorageException if the file has a later format
     */
    public @Nullable ByteBuffer read() throws IOException {
        try (var file = disk.open(path())) {
            var block = ByteBuffer.allocate(Math.toIntExact(file.size()));
            file.read(block, 0);
            return CheckedBlock.content(block.flip(), format, where());
        }
    }

    /** Like {@link #read}, for content of any size. Reads the file once to check it. The caller must close the stream. */
    public @Nullable InputStream stream() throws IOException {
        try (var in = DiskFiles.read(disk, path())) {
            return CheckedBlock.isIntact(in, format, where()) ? contentOf(DiskFiles.read(disk, path())) : null;
        }
    }

    /** Like {@link #stream()}, for a file outside a data directory, which need not be writable. */
    public static @Nullable InputStream stream(Path file, long magic) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return CheckedBlock.isIntact(in, new FileFormat(magic, 1), "file " + file)
                    ? contentOf(new BufferedInputStream(Files.newInputStream(file)))
                    : null;
        }
    }

    private static InputStream contentOf(InputStream block) throws IOException {
        try {
            block.skipNBytes(CheckedBlock.CONTENT_AT);
            return block;
        } catch (IOException e) {
            block.close();
            throw e;
        }
    }

    /** Like {@link #write(ByteBuffer)}, in little memory. The fsync follows when {@code content} has returned. */
    public void write(Content content) throws IOException {
        var newFile = new NewFile(disk, directory, name);
        try (var file = newFile.file()) {
            var crc = CheckedBlock.beginChecksum(format);
            var out = new ChunkedOutput((chunk, offset) -> {
                crc.update(chunk.duplicate());
                file.write(new ByteBuffer[] {chunk}, CheckedBlock.CONTENT_AT + offset);
            });
            try {
                content.writeTo(out);
            } catch (IOException | RuntimeException e) {
                newFile.discard(); // it may have filled the disk
                throw e;
            }
            crc.update(out.rest());
            ByteBuffer head = CheckedBlock.headOf(format, crc);
            if (out.passedBytes() == 0) {
                file.write(new ByteBuffer[] {head, out.rest()}, 0);
            } else {
                file.write(new ByteBuffer[] {out.rest()}, CheckedBlock.CONTENT_AT + out.passedBytes());
                file.write(new ByteBuffer[] {head}, 0);
            }
            newFile.publish();
        }
    }

    /** Creates or replaces the file with the remaining bytes of {@code content}; durable on return. */
    public void write(ByteBuffer content) throws IOException {
        NewFile.write(disk, directory, name, CheckedBlock.headOf(format, content), content.duplicate());
    }

    /** Deletes the file if it exists; durable on return. Its directory must exist. */
    public void delete() throws IOException {
        disk.delete(path());
        disk.forceDirectory(directory);
    }

    /** The file as operators know it, for messages. */
    public String where() {
        return "file " + path() + " in data directory " + disk.describe();
    }

    private String path() {
        return directory.isEmpty() ? name : directory + "/" + name;
    }
}
