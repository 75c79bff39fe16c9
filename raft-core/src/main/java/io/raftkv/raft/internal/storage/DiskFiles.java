package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.DiskFile;
import io.raftkv.raft.storage.NioDisk;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Reads, copies and deletes whole files of any size, in little memory. Nothing is durable before an fsync. */
public final class DiskFiles {
    private static final int BUFFER_BYTES = 256 << 10;

    private DiskFiles() {}

    /** A directory as a disk. Unlike {@link NioDisk#open}, this neither creates nor fsyncs it. */
    public static Disk at(Path directory) {
        return new NioDisk(directory);
    }

    /** Where a file of a disk is in the file system; null if it is not there, as in a simulation. */
    public static @Nullable Path pathOf(Disk disk, String path) {
        return switch (disk) {
            case NioDisk real -> real.resolve(path);
            case Subdirectory part -> pathOf(part.parent(), part.resolve(path));
            default -> null;
        };
    }

    /** The bytes of a file, buffered. The caller must close the stream. */
    public static InputStream read(Disk disk, String path) throws IOException {
        return new Input(disk.open(path));
    }

    /** Creates a file with the next bytes of a stream. */
    static void write(InputStream in, long bytes, Disk disk, String path) throws IOException {
        try (var file = disk.create(path)) {
            byte[] chunk = new byte[(int) Math.min(bytes, BUFFER_BYTES)];
            for (long at = 0; at < bytes; at += chunk.length) {
                int length = (int) Math.min(chunk.length, bytes - at);
                new DataInputStream(in).readFully(chunk, 0, length);
                file.write(new ByteBuffer[] {ByteBuffer.wrap(chunk, 0, length)}, at);
            }
        }
    }

    /**
     * Copies a file.
     *
     * @param mayLink whether neither file is ever changed, so that a hard link will do
     */
    public static void copy(Disk from, String source, Disk to, String target, boolean mayLink) throws IOException {
        Path existing = pathOf(from, source);
        Path link = pathOf(to, target);
        if (mayLink && existing != null && link != null) {
            try {
                Files.createLink(link, existing);
                return;
            } catch (UnsupportedOperationException | FileSystemException withoutLinks) {
                // If there is another reason, the copy fails for it, too.
            }
        }
        try (var file = from.open(source)) {
            write(new Input(file), file.size(), to, target);
        }
    }

    /** Like {@link #copy}, and fsyncs the copy, but not its directory. */
    public static void copyDurably(Disk from, String source, Disk to, String target, boolean mayLink)
            throws IOException {
        copy(from, source, to, target, mayLink);
        try (var file = to.open(target)) {
            file.force();
        }
    }

    /** The size of all files below a directory. One that is deleted meanwhile counts as empty. */
    public static long bytesBelow(Path top) {
        File[] entries =
                Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS) ? top.toFile().listFiles() : null;
        return entries == null
                ? top.toFile().length()
                : Stream.of(entries)
                        .mapToLong(entry -> bytesBelow(entry.toPath()))
                        .sum();
    }

    /** Whether the file system of a directory has hard links. Tries it with two temporary files there. */
    public static boolean hasLinks(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, "link", "");
        try {
            Files.delete(Files.createLink(Path.of(probe + "-2"), probe));
            return true;
        } catch (UnsupportedOperationException | FileSystemException withoutLinks) {
            return false;
        } finally {
            Files.delete(probe);
        }
    }

    /** Deletes a directory or a file, if it exists. Links are deleted, not followed. */
    public static void deleteTree(Path top) throws IOException {
        if (Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS)) {
            try (var entries = Files.newDirectoryStream(top)) {
                for (Path entry : entries) {
                    deleteTree(entry);
                }
            } catch (DirectoryIteratorException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        Files.deleteIfExists(top);
    }

    /** Deletes a directory that the next start would delete, too. So a failure is only logged. */
    public static void deleteUnused(Path directory) {
        try {
            deleteTree(directory);
        } catch (IOException e) {
            LoggerFactory.getLogger(DiskFiles.class)
                    .warn("could not delete an unused directory directory={}", directory, e);
        }
    }

    private static final class Input extends InputStream {
        private final DiskFile file;
        private final long size;
        private final ByteBuffer buffer;
        private long position;

        Input(DiskFile file) throws IOException {
            this.file = file;
            this.size = file.size();
            this.buffer =
                    ByteBuffer.allocate((int) Math.min(size, BUFFER_BYTES)).limit(0);
        }

        private boolean fill() throws IOException {
            if (!buffer.hasRemaining() && position < size) {
                position += file.read(buffer.clear(), position);
                buffer.flip();
            }
            return buffer.hasRemaining();
        }

        @Override
        public int read() throws IOException {
            return fill() ? Byte.toUnsignedInt(buffer.get()) : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int done = 0;
            while (done < length && fill()) {
                int part = Math.min(length - done, buffer.remaining());
                buffer.get(bytes, offset + done, part);
                done += part;
            }
            return done == 0 && length > 0 ? -1 : done;
        }

        @Override
        public int available() {
            return (int) Math.min(Integer.MAX_VALUE, size - position + buffer.remaining());
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
